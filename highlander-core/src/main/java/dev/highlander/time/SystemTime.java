package dev.highlander.time;

import dev.highlander.internal.thread.Daemons;
import java.time.Instant;

/** The machine's own clocks. */
final class SystemTime implements Time {
    static final SystemTime INSTANCE = new SystemTime();

    private final long start = System.nanoTime();
    private final BootClock boot = BootClock.ofThisMachine(this::nanos);
    private final LeapDetector leaps = new LeapDetector();

    private SystemTime() {
        leap();
        JdkDelays.start();
    }

    @Override
    public long nanos() {
        return System.nanoTime() - start;
    }

    @Override
    public long leap() {
        return leaps.observe(nanos(), System.currentTimeMillis() * 1_000_000L);
    }

    @Override
    public long steps() {
        return boot.steps(leap());
    }

    @Override
    public Instant instant() {
        return Instant.now();
    }

    @Override
    public Agenda agenda(String name) {
        return new ThreadAgenda(this, name);
    }

    @Override
    public Fork fork(String name, Runnable work) {
        Thread thread = Daemons.thread(name, work);
        thread.start();
        return thread::interrupt;
    }
}
