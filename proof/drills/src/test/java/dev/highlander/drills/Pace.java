package dev.highlander.drills;

import dev.highlander.drills.judge.MachineClock;
import java.sql.SQLException;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Asks the server ten times a second, and so learns whether the machine keeps up with the trials of a sweep. */
final class Pace implements AutoCloseable {
    private static final long INTERVAL = MachineClock.millis(100);
    private static final long CALM = MachineClock.millis(100);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    /** How late each reply was, by when it came. */
    private final ConcurrentNavigableMap<Long, Long> delays = new ConcurrentSkipListMap<>();

    private volatile long due = MachineClock.nanos();

    Pace(SweepSetUp setUp) {
        var _ = timer.scheduleWithFixedDelay(() -> ask(setUp), 0, INTERVAL, TimeUnit.NANOSECONDS);
    }

    private void ask(SweepSetUp setUp) {
        try {
            setUp.execute("select 1");
        } catch (SQLException e) {
            return; // counts as a delay
        }
        long now = MachineClock.nanos();
        delays.put(now, now - due);
        due = now + INTERVAL;
    }

    /** Lets one trial begin at a time, and none within a second of a slow reply. */
    synchronized void awaitTurn() throws InterruptedException {
        long giveUp = MachineClock.nanos() + TimeUnit.SECONDS.toNanos(10);
        do {
            MachineClock.until(MachineClock.nanos() + 2 * INTERVAL);
        } while (longestDelaySince(MachineClock.nanos() - 10 * INTERVAL) > CALM && MachineClock.nanos() < giveUp);
    }

    long longestDelaySince(long moment) {
        return delays.tailMap(moment).values().stream().reduce(MachineClock.nanos() - due, Math::max);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
