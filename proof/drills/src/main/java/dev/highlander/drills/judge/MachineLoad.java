package dev.highlander.drills.judge;

import static dev.highlander.drills.judge.MachineClock.millis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/** Measures how busy this Linux machine is, so that a slow takeover can be told from a slow machine. */
public final class MachineLoad implements AutoCloseable {
    private static final Path LOAD = Path.of("/proc/loadavg");
    private static final long SLEEP = millis(5);
    private static final long LOOK = millis(100);

    private final TreeMap<Long, Long> lateWakeUps = new TreeMap<>();
    private final TreeMap<Long, Integer> runnable = new TreeMap<>();
    private volatile boolean closed;

    public MachineLoad() {
        Thread thread = new Thread(this::measure, "machine-load");
        thread.setDaemon(true);
        thread.start();
    }

    private void measure() {
        long look = MachineClock.nanos();
        while (!closed) {
            long due = MachineClock.nanos() + SLEEP;
            LockSupport.parkNanos(SLEEP);
            long now = MachineClock.nanos();
            int running = now < look ? -1 : running();
            synchronized (this) {
                if (now - due > SLEEP) {
                    lateWakeUps.put(now, now - due);
                }
                if (running >= 0) {
                    runnable.put(now, running);
                    look = now + LOOK;
                }
            }
        }
    }

    /** The threads that run or want to, without this one; 0 if nobody knows. */
    private static int running() {
        try {
            String all = Files.readString(LOAD).split(" ", -1)[3];
            return Integer.parseInt(all.substring(0, all.indexOf('/'))) - 1;
        } catch (IOException _) {
            return 0;
        }
    }

    /** Describes the load between two moments, for people. */
    public synchronized String between(long from, long to) {
        long latest = 0;
        for (Map.Entry<Long, Long> each : lateWakeUps.tailMap(from).entrySet()) {
            if (each.getKey() - each.getValue() <= to) {
                latest = Math.max(latest, each.getValue());
            }
        }
        long begin = Objects.requireNonNullElse(runnable.floorKey(from), from);
        double wanting = runnable.subMap(begin, true, to, true).values().stream()
                .mapToInt(Integer::intValue)
                .average()
                .orElse(0);
        return Math.round(wanting) + " threads wanted to run on "
                + Runtime.getRuntime().availableProcessors() + " cores, and one woke up late by "
                + Figures.millis(latest) + " ms";
    }

    @Override
    public void close() {
        closed = true;
    }
}
