package dev.highlander.time;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The machine's own clocks. */
final class SystemTime implements Time {
    static final SystemTime INSTANCE = new SystemTime();

    private final long start = System.nanoTime();
    private final BootClock boot = BootClock.ofThisMachine(this::nanos);
    private final LeapDetector leaps = new LeapDetector();

    private SystemTime() {
        leap();
        startDelays();
    }

    /**
     * The thread of the JDK that delays futures lives as long as the JVM, and keeps the context class loader of whoever needed
     * it first: not that of an application which may be undeployed.
     */
    private static void startDelays() {
        Thread current = Thread.currentThread();
        ClassLoader before = current.getContextClassLoader();
        current.setContextClassLoader(null);
        try {
            var unused = new CompletableFuture<String>().completeOnTimeout("", 0, TimeUnit.NANOSECONDS);
        } finally {
            current.setContextClassLoader(before);
        }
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
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
        return thread::interrupt;
    }
}
