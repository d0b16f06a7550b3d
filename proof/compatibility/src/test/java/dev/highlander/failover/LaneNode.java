package dev.highlander.failover;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Run;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A Java node of a {@link Lane}. With an {@code outlast} of zero, it uses only what 0.4.0 has. */
final class LaneNode {
    private final Path folder;
    private final String name;
    private final FileOutputStream journal;

    private LaneNode(Path folder, String name) throws IOException {
        this.folder = folder;
        this.name = name;
        this.journal = new FileOutputStream(folder.resolve("journal").toFile(), true);
    }

    /** Takes the URL, the namespace, the node's name, the lane's folder, and the settings lease, outlast, listen and outageGrace. */
    public static void main(String[] arguments) throws IOException {
        System.setProperty("highlander.log.level", "INFO"); // the jar of the command brings its own log
        LockSettings settings = LockSettings.of(arguments[0])
                .namespace(new Namespace(arguments[1]))
                .node(Node.named(arguments[2]))
                .lease(Lease.of(Duration.parse(arguments[4])))
                .set("listen", arguments[6]);
        Duration outlast = Duration.parse(arguments[5]);
        // A halt after a freeze would hide what the node does next.
        Highlander highlander = Highlander.connect(settings).whenStuck(WhenStuck.REPORT);
        Duration outageGrace = Duration.parse(arguments[7]);
        if (!outageGrace.isZero()) {
            LaneComponent.open(highlander, Path.of(arguments[3], "components"), outageGrace);
        }
        new LaneNode(Path.of(arguments[3]), arguments[2])
                .serve(outlast.isZero() ? highlander : highlander.outlast(outlast));
    }

    private void serve(Highlander highlander) throws IOException {
        Singleton jobs = highlander.start(highlander.jobs(
                "together",
                JobSpec.of("long", Schedule.fixedRate(Duration.ofSeconds(2)), this::work)
                        .retries(1, Duration.ofSeconds(1)),
                JobSpec.of("brief", Schedule.cron("* * * * *"), this::work)));
        Files.createFile(folder.resolve(name + ".ready"));
        while (System.in.read() >= 0) { // each order is an empty line, and the input ends with the test
            jobs.stepDown(Duration.ofSeconds(5));
        }
        Runtime.getRuntime().halt(0);
    }

    /** Ignores interrupts, and works as long as the term is held. It reads the clock before the term, because it may be frozen between them. */
    private void work(Run run) throws IOException {
        long first = System.nanoTime();
        String words = run.job() + " " + name + " " + run.tick() + "/" + run.attempt() + " " + first + " ";
        for (long at = first; ; at = System.nanoTime()) {
            run.term().ensureHeld();
            boolean isDone = run.job().equals("brief") || Files.exists(folder.resolve(name + "-" + first + ".end"));
            journal.write((words + at + (isDone ? " DONE\n" : " STEP\n")).getBytes(US_ASCII));
            if (isDone) {
                return;
            }
            var _ = Thread.interrupted();
            LockSupport.parkNanos(100_000_000);
        }
    }
}
