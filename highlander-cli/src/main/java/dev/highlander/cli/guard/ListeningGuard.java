package dev.highlander.cli.guard;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.AnnouncementFormat;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A guard that also listens for other nodes: a small JVM, {@link GuardMain}, for all terms of this process. Its address refuses
 * connections once it is dead, and it exits only after the command is dead.
 */
final class ListeningGuard {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    /** Ignores signals before Java starts. With -Xrs, the JVM leaves them ignored. */
    private static final String IGNORE = "trap '' HUP INT QUIT TERM TSTP TTIN TTOU ALRM USR1; exec \"$@\"";
    /** Keeps the JVM small. A guard that dies for lack of resources leaves the command unguarded. */
    private static final List<String> SMALL = List.of(
            "-Xrs",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xms4m",
            "-Xmx16m",
            "-Xss256k",
            "-XX:-UsePerfData",
            "-XX:+DisplayVMOutputToStderr",
            "-Xlog:disable");
    /** The system property in which the launcher names the class archive. */
    private static final String ARCHIVE = "highlander.archive";

    private final GuardProcess process;
    private final ProcessInstanceId instanceId = ProcessInstanceId.random();
    private @Nullable String announcement;
    private volatile @Nullable OfTerm present;

    private ListeningGuard(Map<String, String> environment) throws IOException {
        process = GuardProcess.start(
                words(),
                environment,
                builder -> builder.directory(new File("/")), // so that the guard blocks no unmount
                this::answered);
        process.ended().thenRun(() -> reportFailure(Guard.KILLED));
    }

    /**
     * Starts a guard that listens, and guards nothing yet.
     *
     * @throws IOException with the reason, if the guard can't work here
     */
    static ListeningGuard start(Map<String, String> environment, ListenAddress address)
            throws IOException, InterruptedException {
        ListeningGuard guard = new ListeningGuard(environment);
        guard.process.order("listen " + address + " " + guard.instanceId.hex());
        String bound = guard.process.awaitAble();
        guard.announcement = AnnouncementFormat.wire(new Announcement(guard.instanceId, ListenAddress.parse(bound)));
        LOG.log(
                Level.INFO,
                "Commands are guarded by process {0}, a JVM that listens at {1} as {2}.",
                guard.process,
                bound,
                guard.instanceId);
        return guard;
    }

    private static List<String> words() {
        List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", IGNORE, GuardProcess.NAME));
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.add("-D" + GuardProcess.NAME); // first, so that a truncated list of processes still shows it
        words.addAll(SMALL);
        String archive = System.getProperty(ARCHIVE, "");
        if (!archive.isEmpty()) {
            words.add("-XX:SharedArchiveFile=" + archive);
        }
        words.addAll(List.of("-cp", classPath(), GuardMain.class.getName()));
        return words;
    }

    private static String classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    boolean isAlive() {
        return process.isAlive();
    }

    CompletionStage<@Nullable Void> ended() {
        return process.ended();
    }

    /** The announcement for other nodes; null once the guard is dead. */
    @Nullable
    String announcement() {
        return isAlive() ? announcement : null;
    }

    /** Returns the guard for the next term. {@code unheardOf} means that another guard was announced for that term. */
    Guard term(boolean unheardOf) {
        OfTerm next = new OfTerm(unheardOf);
        present = next;
        return next;
    }

    private void answered(String line) {
        if (line.equals(Guard.EXPIRED)) {
            reportFailure(line);
        } else if (line.startsWith("remark ")) {
            LOG.log(Level.WARNING, "{0}", line.substring(7));
        } else if (line.startsWith("reached ")) {
            LOG.log(Level.INFO, "{0}", line.substring(8));
        }
    }

    private void reportFailure(String what) {
        OfTerm told = present;
        if (told != null) {
            told.failed.complete(what);
        }
    }

    /** The guard during one term. It drops orders after {@code done}, because they would apply to the next term. */
    private final class OfTerm implements Guard {
        private final CompletableFuture<String> failed = new CompletableFuture<>();
        private final boolean unheardOf;
        private boolean done;

        OfTerm(boolean unheardOf) {
            this.unheardOf = unheardOf;
        }

        @Override
        public boolean isWatched() {
            return true;
        }

        @Override
        public boolean isUnheardOf() {
            return unheardOf;
        }

        @Override
        public boolean isAlive() {
            return process.isAlive();
        }

        @Override
        public CompletionStage<String> failed() {
            return failed;
        }

        @Override
        public synchronized void order(String lines) {
            if (!done) {
                process.order(lines);
            }
        }

        @Override
        public synchronized void done() {
            if (!done) {
                present = null;
                process.order("done");
                done = true;
            }
        }

        @Override
        public void strike() throws InterruptedException {
            process.strike();
        }
    }
}
