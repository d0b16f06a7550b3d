package dev.highlander.cli.guard;

import dev.highlander.cli.run.Program;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Process id namespaces: the kernel kills all inside when their first process dies, and that dies with the thread of this
 * process that has started it, so even if the guard is killed as well. The command sees other process ids, and only its
 * own processes; an ordinary user's is in a user namespace, where programs can't become another user.
 */
final class PidNamespaces implements Enclosures {
    /**
     * It stays the parent of the command and of whatever loses its parent. Its own words are not for the user, such as
     * that the command was killed.
     */
    private static final String FIRST = "exec 3>&2 2>/dev/null; (exec \"$@\" 2>&3 3>&-); exit $?";

    /** What a thread starts is killed when that thread ends. This one does not end. */
    private static final ExecutorService STARTER = Executors.newSingleThreadExecutor(work -> {
        Thread thread = new Thread(work, "highlander-starter");
        thread.setDaemon(true);
        return thread;
    });

    private final List<String> prefix;
    private final boolean root;

    private PidNamespaces(List<String> prefix, boolean root) {
        this.prefix = List.copyOf(prefix);
        this.root = root;
    }

    /**
     * Tried.
     *
     * @throws IOException if there can be none here
     */
    static PidNamespaces open(Map<String, String> environment) throws IOException, InterruptedException {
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
        Path found = Program.find(name, environment).orElse(null);
        if (found == null) {
            throw new IOException("there is no " + name + " on the PATH; it is of util-linux");
        }
        return found.toString();
    }

    /** What went wrong, or nothing. */
    private String tryOut(Map<String, String> environment) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(words(List.of("sh", "-c", "exit 7")))
                .redirectInput(Redirect.from(new File("/dev/null")))
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", environment.getOrDefault("PATH", "/bin:/usr/bin"));
        builder.environment().put("LC_ALL", "C");
        Process trial = builder.start();
        String told = new String(trial.getInputStream().readNBytes(200), StandardCharsets.UTF_8);
        if (!trial.waitFor(Program.START_SECONDS, TimeUnit.SECONDS)) {
            trial.destroyForcibly();
            return "unshare does not answer";
        }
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

    /** That of one command: outside a waiting {@code unshare}, inside the first process, and then the command. */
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
                    } catch (InterruptedException e) {
                        interrupted = true; // a process that nobody knows would be worse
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

        /** Its parent may be killed by the guard, and then nothing leads to it. */
        @Override
        public void look() {
            Process process = outside;
            if (process != null && process.isAlive()) {
                inside = TreeKiller.inside(process.toHandle(), inside);
            }
        }

        /** At once, since a command that was frozen may write until it is dead. */
        @Override
        public void kill() {
            look();
            Process process = outside;
            if (process != null) {
                TreeKiller.killNamespace(process.toHandle(), inside);
            }
        }

        /** The first process is the last to go. */
        @Override
        public Set<ProcessHandle> members() {
            return Set.copyOf(inside.subList(0, Math.min(1, inside.size())));
        }

        private static Optional<ProcessHandle> first(Process started) {
            return eldest(started.toHandle());
        }

        /** The later ones have lost their parents. */
        private static Optional<ProcessHandle> eldest(ProcessHandle parent) {
            return parent.children()
                    .min(Comparator.comparing((ProcessHandle one) ->
                                    one.info().startInstant().orElse(Instant.MAX))
                            .thenComparing(ProcessHandle::pid));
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
        return "namespace: a process id namespace of their own" + (root ? "" : ", and a user namespace");
    }
}
