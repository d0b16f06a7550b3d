package dev.highlander.cli.guard;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A command with all processes that it has started: its descendants, the processes with its cookie in their environment, and
 * the members of its enclosure.
 */
final class ProcessTree {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");

    private static final long LOOK_NANOS = 5_000_000L;
    private static final int LOOKS = 100;

    private final String name;
    private final Process process;
    private final String cookie;
    private final Enclosure enclosure;
    private final Set<ProcessHandle> known = new LinkedHashSet<>();

    /** @param process the process that {@code enclosure} has started */
    ProcessTree(String name, Process process, String cookie, Enclosure enclosure) {
        this.name = name;
        this.process = process;
        this.cookie = cookie;
        this.enclosure = enclosure;
    }

    String name() {
        return name;
    }

    Process process() {
        return process;
    }

    /** The command's own process, while it runs. Waits briefly, because some enclosures start it a moment later. */
    Optional<ProcessHandle> command() {
        Optional<ProcessHandle> command = enclosure.command(process);
        for (int look = 0; command.isEmpty() && process.isAlive() && look < LOOKS; look++) {
            LockSupport.parkNanos(LOOK_NANOS);
            command = enclosure.command(process);
        }
        return command.filter(MarkedProcesses::lives);
    }

    /** Signals each process, parents first, so that a shell does not start its next command when the current command dies. */
    void ask(Consumer<ProcessHandle> how) {
        Set<ProcessHandle> rest = rest();
        Set<ProcessHandle> keepers = enclosure.keepers(process);
        Optional<ProcessHandle> first = command();
        first.ifPresent(how);
        rest.stream()
                .filter(one ->
                        !keepers.contains(one) && first.filter(one::equals).isEmpty())
                .forEach(how);
    }

    /** Signals only the command's own process. Notes the others before, because some can be found only while their parent lives. */
    void askFirst(Consumer<ProcessHandle> how) {
        var _ = rest();
        command().ifPresent(how);
    }

    void kill() {
        enclosure.kill(); // first, because it needs no search
        if (enclosure.listsAll()) {
            process.destroyForcibly(); // safe now: the enclosure finds the orphans
            members().forEach(ProcessHandle::destroyForcibly); // before environments are read, which can take long
        }
        Set<ProcessHandle> rest = rest();
        process.destroyForcibly();
        rest.forEach(ProcessHandle::destroyForcibly);
    }

    private Set<ProcessHandle> members() {
        try {
            return enclosure.members();
        } catch (IOException | RuntimeException _) {
            return Set.of(); // rest() lists them again, and logs the error
        }
    }

    /**
     * Whether {@code member} is not part of the command, but a helper of highlander that inherited the mark, such as a script.
     * Always false if highlander is process 1: it then also adopts the command's orphans, which look the same.
     */
    private boolean isBeside(ProcessHandle member) {
        ProcessHandle self = ProcessHandle.current();
        ProcessHandle one = member;
        while (self.pid() != 1) {
            ProcessHandle parent = one.parent().orElse(null);
            if (parent == null || parent.equals(self)) {
                return parent != null && one.pid() != process.pid();
            }
            one = parent;
        }
        return false;
    }

    boolean isGone() {
        return !process.isAlive() && !isKnownToLive() && rest().isEmpty() && enclosure.isEmpty();
    }

    /** Whether a known process still lives. This avoids scanning all processes of the machine, possibly throughout the grace. */
    private boolean isKnownToLive() {
        synchronized (known) {
            return known.stream().anyMatch(one -> one.pid() != process.pid() && MarkedProcesses.lives(one));
        }
    }

    /** Records the processes that a later kill needs. Call this repeatedly while the command runs. */
    void recordProcesses() {
        enclosure.recordProcesses();
    }

    void close() {
        enclosure.close();
    }

    /**
     * The living processes of the tree, except {@code process}. If the search fails, returns the last known processes and
     * {@code process}, so that the tree never seems empty. A process without the cookie is found as long as it descends from a
     * known process.
     */
    Set<ProcessHandle> rest() {
        synchronized (known) {
            try {
                if (enclosure.needsNoSearch()) {
                    addMembers();
                } else {
                    search();
                }
            } catch (IOException | RuntimeException e) {
                LOG.log(Level.WARNING, "The processes of " + name + " can't be listed; trying again.", e);
                Set<ProcessHandle> all = new LinkedHashSet<>(known);
                all.add(process.toHandle());
                return all;
            }
            known.removeIf(one -> one.pid() == process.pid() || !MarkedProcesses.lives(one));
            return new LinkedHashSet<>(known);
        }
    }

    private void addMembers() throws IOException {
        enclosure.members().stream().filter(one -> !isBeside(one)).forEach(known::add);
    }

    private void search() throws IOException {
        // Java finds descendants by their parent's process id, which may be reused once the parent is dead.
        if (process.isAlive()) {
            process.descendants().forEach(known::add);
        }
        for (ProcessHandle one : Set.copyOf(known)) {
            if (one.isAlive()) {
                one.descendants().forEach(known::add);
            }
        }
        addMembers();
        if (MarkedProcesses.canBeFound()) {
            known.addAll(MarkedProcesses.of(cookie));
            if (known.isEmpty()) {
                known.addAll(MarkedProcesses.of(cookie));
            }
        }
    }
}
