package dev.highlander.jdbc;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** One process of a drill. Its child notes a thousand times a second that it runs. */
final class DrillNode {
    static final String KEY = "drill";
    /** The key of a task that runs beside the child of {@link #KEY}. */
    static final String BESIDE = "beside";

    /**
     * A command that writes to the file in its first argument. It goes on for a second after its parent is killed or frozen, so a
     * successor that does not wait for the lease meets it.
     */
    private static final String COMMAND = """
            use Time::HiRes qw(clock_gettime usleep CLOCK_MONOTONIC);
            my ($parent, $seen) = (getppid(), 0);
            my $token = $ARGV[1] // $ENV{HIGHLANDER_TOKEN};
            open(my $log, '>>', $ARGV[0]) or die;
            while (1) {
                my ($now, $stat) = (clock_gettime(CLOCK_MONOTONIC));
                $seen = $now if open($stat, '<', "/proc/$parent/stat") and <$stat> !~ /\\) [TZ] /;
                exit if $now > $seen + 1;
                syswrite($log, sprintf("%d %s\\n", 1e9 * $now, $token));
                usleep(2000);
            }
            """;

    /** The kind of child that a node runs. */
    enum Kind {
        /** A task, without certificates of death. */
        PLAIN,
        TASK,
        /** A tree with a command, beside a task. */
        TREE,
        /** {@code highlander run} with a guard that listens. */
        COMMAND,
        /** A task on the previous release, without certificates of death. */
        RELEASED
    }

    private DrillNode() {}

    /** Returns the words that start a node. {@code jar} is the jar of the command for the kinds that need one. */
    static List<String> words(Kind kind, String jar, String url, long leaseMillis, String name, Path log) {
        String classes = System.getProperty("java.class.path");
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                jar.isEmpty() ? classes : jar + ":" + classes));
        if (kind == Kind.COMMAND) {
            words.addAll(List.of("dev.highlander.cli.Main", "run", "-v", "--key", KEY, "--node", name));
            words.addAll(List.of("--locks", "tables:" + url, "--allow-visible-password", "--connect-timeout", "0"));
            words.addAll(List.of("--lease", leaseMillis + "ms", "--listen", "auto", "--guard-by", "portable"));
            words.addAll(List.of("--", "perl", "-e", COMMAND, log.toString()));
        } else {
            words.addAll(List.of(DrillNode.class.getName(), url, "" + leaseMillis, name, log.toString(), kind.name()));
        }
        return words;
    }

    /** The URL, the lease in milliseconds, the node's name, the file to write to, and the kind. */
    public static void main(String[] args) throws Exception {
        // Not a channel: the interrupt that ends one term could close it for all later terms.
        OutputStream log = new FileOutputStream(args[3], true);
        Kind kind = Kind.valueOf(args[4]);
        boolean listens = kind == Kind.TASK || kind == Kind.TREE;
        JdbcLocks.Builder builder = JdbcLocks.builder()
                .url(args[0])
                .lease(Lease.of(Duration.ofMillis(Long.parseLong(args[1]))))
                .node(Node.named(args[2]));
        Highlander highlander = Highlander.with((listens ? builder.listen("auto") : builder).connect())
                .whenStuck(WhenStuck.REPORT);
        Singleton drilled = highlander.start(
                kind == Kind.TREE
                        ? highlander.tree(
                                KEY,
                                term -> Supervisor.oneForOne(
                                        ChildSpec.command("perl", "perl", "-e", COMMAND, args[3], "" + term.token())))
                        : highlander.task(KEY, term -> work(term, log)));
        if (listens) {
            Singleton beside = highlander.start(highlander.task(BESIDE, term -> new CountDownLatch(1).await()));
            while (true) { // passes the second key on until it is on the node that has the first one
                TimeUnit.SECONDS.sleep(1);
                if (beside.isRunning() && drilled.term().isEmpty()) {
                    beside.stepDown(Duration.ofMillis(200));
                }
            }
        }
        drilled.closed().toCompletableFuture().join();
    }

    /** All processes of a machine share the clock of {@link System#nanoTime} on Linux. */
    private static void work(Term term, OutputStream log) throws IOException, InterruptedException {
        while (true) {
            long now = System.nanoTime();
            term.ensureHeld();
            log.write((now + " " + term.token() + "\n").getBytes(StandardCharsets.US_ASCII));
            Thread.sleep(1);
        }
    }
}
