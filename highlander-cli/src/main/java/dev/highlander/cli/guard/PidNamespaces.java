package dev.highlander.cli.guard;

import dev.highlander.cli.run.Program;
import dev.highlander.internal.thread.Daemons;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Process id namespaces. The kernel kills a whole namespace when its first process dies. The first process dies with the
 * thread that started it, so this works even if the guard is killed too.
 *
 * <p>The command sees other process ids, and only its own processes. An ordinary user also gets a user namespace, in
 * which programs can't become another user.
 */
final class PidNamespaces implements Enclosures {
    /**
     * The script of the first process, which stays the parent of the command and of orphans. Its own messages, such as
     * "Killed", are hidden from the user.
     */
    private static final String FIRST = "exec 3>&2 2>/dev/null; (exec \"$@\" 2>&3 3>&-); exit $?";

    /** A thread that never ends, because a namespace is killed when the thread that started it ends. */
    private static final ExecutorService STARTER =
            Executors.newSingleThreadExecutor(Daemons.factory("highlander-starter"));

    private final List<String> prefix;
    private final boolean root;

    private PidNamespaces(List<String> prefix, boolean root) {
        this.prefix = List.copyOf(prefix);
        this.root = root;
    }

    /**
     * Runs a trial command in a namespace.
     *
     * @throws IOException if namespaces are unavailable
     */
    static PidNamespaces open(Map<String, String> environment) throws IOException {
        String setpriv = tool("setpriv", environment);
        String unshare = tool("unshare", environment);
        String why = "";
        for (boolean root : new boolean[] {true, false}) {
            List<String> prefix = new ArrayList<>(List.of(setpriv, "--pdeathsig", "KILL", unshare));
            prefix.addAll(root ? List.of() : List.of("--user", "--map-current-user"));
            prefix.addAll(List.of("--pid", "--fork", "--kill-child", "--propagation", "slave", "--mount-proc", "--"));
            prefix.addAll(List.of("/bin/sh", "-c", FIRST, "highlander-init"));
            PidNamespaces namespaces = new PidNamespaces(prefix, root);
            why = namespaces.tryOut(environment);
            if (why.isEmpty()) {
                return namespaces;
            }
        }
        throw new IOException(why);
    }

    private static String tool(String name, Map<String, String> environment) throws IOException {
        return Program.find(name, environment)
                .orElseThrow(() -> new IOException("there is no " + name + " on the PATH; install util-linux"))
                .toString();
    }

    /** Returns the reason why a trial command failed; empty if it ran. */
    private String tryOut(Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(words(List.of("sh", "-c", "exit 7")))
                .redirectInput(Redirect.from(new File("/dev/null")))
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", environment.getOrDefault("PATH", "/bin:/usr/bin"));
        builder.environment().put("LC_ALL", "C");
        Process trial = builder.start();
        if (!Program.endsWithin(trial, Program.START_SECONDS)) {
            return "unshare does not answer";
        }
        String told = new String(trial.getInputStream().readNBytes(200), StandardCharsets.UTF_8);
        return trial.exitValue() == 7
                ? ""
                : told.isBlank()
                        ? "unshare fails"
                        : told.strip().lines().findFirst().orElse("");
    }

    List<String> words(List<String> command) {
        List<String> words = new ArrayList<>(prefix);
        words.addAll(command);
        return words;
    }

    @Override
    public Enclosure enclose(String cookie) {
        return new Namespace();
    }

    /** The namespace of one command. {@code unshare} waits outside; the first process and the command are inside. */
    private final class Namespace implements Enclosure {
        private volatile @Nullable Process outside;
        private volatile List<ProcessHandle> inside = List.of();

        @Override
        public Process start(ProcessBuilder command) throws IOException {
            command.command(words(List.copyOf(command.command())));
            Future<Process> started = STARTER.submit(command::start);
            boolean interrupted = false;
            try {
                while (true) {
                    try {
                        Process process = started.get();
                        outside = process;
                        return process;
                    } catch (InterruptedException _) {
                        interrupted = true; // keep waiting, or the process would run unobserved
                    }
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException known ? known : new IOException(e.getCause());
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        @Override
        public Optional<String> order() {
            return Optional.of("namespace yes");
        }

        /** Records the first process now. It can't be found once the guard has killed its parent. */
        @Override
        public void recordProcesses() {
            Process process = outside;
            if (process != null && process.isAlive()) {
                inside = TreeKiller.inside(process.toHandle(), inside);
            }
        }

        /** Kills without delay, since a command that was frozen may write until it is dead. */
        @Override
        public void kill() {
            recordProcesses();
            Process process = outside;
            if (process != null) {
                TreeKiller.killNamespace(process.toHandle(), inside);
            }
        }

        /** Lists only the first process, which dies last. */
        @Override
        public Set<ProcessHandle> members() {
            return Set.copyOf(inside.subList(0, Math.min(1, inside.size())));
        }

        private static Optional<ProcessHandle> first(Process started) {
            return eldest(started.toHandle());
        }

        /** The oldest child. Younger ones are adopted orphans. */
        private static Optional<ProcessHandle> eldest(ProcessHandle parent) {
            return parent.children()
                    .min(Comparator.comparing((ProcessHandle one) ->
                                    one.info().startInstant().orElse(Instant.MAX))
                            .thenComparingLong(ProcessHandle::pid));
        }

        @Override
        public Optional<ProcessHandle> command(Process started) {
            return first(started).flatMap(Namespace::eldest);
        }

        @Override
        public Set<ProcessHandle> keepers(Process started) {
            Set<ProcessHandle> keepers = new HashSet<>(Set.of(started.toHandle()));
            first(started).ifPresent(keepers::add);
            return keepers;
        }
    }

    @Override
    public String toString() {
        return "namespace: a process id namespace of their own"
                + (root ? "" : ", and a user namespace, because highlander does not run as root");
    }
}
