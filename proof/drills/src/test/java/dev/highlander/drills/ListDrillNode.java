package dev.highlander.drills;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.highlander.Highlander;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Run;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** An instance of {@link ListDrillIT}. Its table is a file, in which each line has the name of a row and the version of its schedule. */
final class ListDrillNode {
    static final String KEY = "reports";
    /** All versions of all rows have the same ticks, so the drill knows which ticks a history owes. */
    static final long PERIOD_MILLIS = 10_000;

    private static final Lease LEASE = Lease.of(Duration.ofSeconds(8));

    private final FileOutputStream log;

    private ListDrillNode(FileOutputStream log) {
        this.log = log;
    }

    /** Takes the URL, the node's name, the table and the log. */
    public static void main(String[] args) throws Exception {
        Orders.obey(order -> {});
        ListDrillNode node = new ListDrillNode(new FileOutputStream(args[3], true));
        LockSettings settings =
                LockSettings.of(args[0]).node(Node.named(args[1])).lease(LEASE);
        // By default, a kill during a run would block the key, and so the drill, for four minutes.
        Highlander.connect(settings)
                .outlast(Duration.ZERO)
                .schedule(JobSpec.listing(KEY, Duration.ofMillis(500), jobs -> {
                    for (String line : Files.readAllLines(Path.of(args[2]))) {
                        String[] row = line.split(" ", -1);
                        jobs.add(row[0], () -> schedule(row[1]), node::work);
                    }
                }))
                .await();
    }

    private static Schedule schedule(String version) {
        return Schedule.calendar(
                "version " + version,
                after -> Optional.of(Instant.ofEpochMilli((after.toEpochMilli() / PERIOD_MILLIS + 1) * PERIOD_MILLIS)));
    }

    /** A few runs are long, so that edits meet them. */
    private void work(Run run) throws IOException, InterruptedException {
        String which = " " + run.job() + " " + run.tick().toEpochMilli() + "\n";
        log.write(("BEGIN" + which).getBytes(US_ASCII));
        MachineClock.until(MachineClock.nanos() + MachineClock.millis(run.job().endsWith("00") ? 3000 : 20));
        run.term().ensureHeld();
        log.write(("END" + which).getBytes(US_ASCII));
    }
}
