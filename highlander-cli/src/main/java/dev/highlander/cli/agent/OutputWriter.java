package dev.highlander.cli.agent;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.OutputStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Brings the output of all jobs to one store, on a thread of its own. So a slow store blocks no job. Only the latest output of each
 * key waits here.
 *
 * <p>Changes are written in rounds, with a pause between two. A {@linkplain #flush flush} does not wait for a round. A failure ends
 * its round, and no flush is tried until a round succeeds: each attempt might keep the records of jobs from their connection.
 */
final class OutputWriter {
    /** Lets a round take the first lines of a command along with its start. */
    private static final long GATHER_NANOS = 1_000_000_000L;

    private static final int ATTEMPTS = 3;

    private final OutputStore store;
    private final Duration pause;
    private final BooleanSupplier isReachable;
    private final Consumer<Optional<String>> news;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.factory("highlander-keep-output"));

    /** The output that each key should get; empty to remove it. */
    @GuardedBy("this")
    private final Map<Key, Optional<OutputEnd>> changed = new LinkedHashMap<>();

    @GuardedBy("this")
    private final SequencedMap<Key, CompletableFuture<Void>> flushes = new LinkedHashMap<>();

    @GuardedBy("this")
    private List<Key> retained = List.of();

    @GuardedBy("this")
    private boolean isRetainDue;

    @GuardedBy("this")
    private boolean isRoundPlanned;

    @GuardedBy("this")
    private long nextRound = System.nanoTime();

    @GuardedBy("this")
    private @Nullable String problem;

    /**
     * Writes nothing yet.
     *
     * @param isReachable false during an outage, which others report
     * @param news hears the reason of the first failure, and an empty one when the failures end
     */
    OutputWriter(OutputStore store, Duration pause, BooleanSupplier isReachable, Consumer<Optional<String>> news) {
        this.store = store;
        this.pause = pause;
        this.isReachable = isReachable;
        this.news = news;
        var _ = thread.scheduleWithFixedDelay(this::retainAgain, 1, 1, TimeUnit.DAYS);
    }

    synchronized void changed(Key key, Optional<OutputEnd> output) {
        changed.put(key, output);
        planRound();
    }

    /** Names the keys whose output must not expire. */
    synchronized void retain(List<Key> keys) {
        retained = keys;
        retainAgain();
    }

    private synchronized void retainAgain() {
        isRetainDue = true;
        planRound();
    }

    /** Writes a key's output now if it has changed. The result completes after the attempt, or at once if the store is failing. */
    synchronized CompletableFuture<Void> flush(Key key) {
        if (problem != null || !isReachable.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        return flushes.computeIfAbsent(key, _ -> {
            thread.execute(() -> attempt(this::writeFlushes));
            return new CompletableFuture<>();
        });
    }

    /** Why the last attempt has failed. */
    synchronized Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    private synchronized void planRound() {
        if (!isRoundPlanned && (isRetainDue || !changed.isEmpty())) {
            isRoundPlanned = true;
            long delay = Math.max(GATHER_NANOS, nextRound - System.nanoTime());
            var _ = thread.schedule(this::round, delay, TimeUnit.NANOSECONDS);
        }
    }

    private void round() {
        boolean isTried = isReachable.getAsBoolean();
        if (isTried) {
            attempt(this::writeAll);
        }
        synchronized (this) {
            nextRound = System.nanoTime() + (isTried ? pause.toNanos() : 0);
            isRoundPlanned = false;
            planRound();
        }
    }

    private void writeAll() {
        for (Key key : changedKeys()) {
            writeFlushes();
            write(key);
        }
        Optional<List<Key>> keys = takeRetained();
        try {
            keys.ifPresent(store::retain);
        } catch (RuntimeException e) {
            retainAgain();
            throw e;
        }
        report(null);
    }

    private synchronized List<Key> changedKeys() {
        return List.copyOf(changed.keySet());
    }

    private synchronized Optional<List<Key>> takeRetained() {
        Optional<List<Key>> due = isRetainDue ? Optional.of(retained) : Optional.empty();
        isRetainDue = false;
        return due;
    }

    private void writeFlushes() {
        while (true) {
            Key key;
            CompletableFuture<Void> done;
            synchronized (this) {
                if (flushes.isEmpty()) {
                    return;
                }
                key = flushes.firstEntry().getKey();
                done = Objects.requireNonNull(flushes.remove(key));
            }
            try {
                write(key);
            } finally {
                done.complete(null);
            }
        }
    }

    /** A key whose write fails goes to the end of the line, so that it can't block the others. */
    private void write(Key key) {
        Optional<OutputEnd> output;
        synchronized (this) {
            if (!changed.containsKey(key)) {
                return;
            }
            output = Objects.requireNonNull(changed.remove(key));
        }
        try {
            output.ifPresentOrElse(end -> replace(key, end), () -> store.remove(key));
        } catch (RuntimeException e) {
            synchronized (this) {
                changed(key, changed.getOrDefault(key, output));
            }
            throw e;
        }
    }

    /**
     * Never replaces the output of a later term. No term is later than one that is still held, so a greater token is then from before
     * the tokens fell, as after a restored dump.
     */
    private void replace(Key key, OutputEnd end) {
        long token = end.start.token();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            String stored = store.version(key);
            if (tokenOf(stored) > token && !end.start.isHeld().getAsBoolean()) {
                return;
            }
            String version =
                    token + "-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
            if (store.replace(key, stored, version, end.copy().encoded())) {
                return;
            }
        }
        throw new LocksUnavailableException(
                "Another process keeps overwriting the stored output of " + key
                        + ". Check what else writes to the lock service.",
                null);
    }

    private static long tokenOf(String version) {
        try {
            return Long.parseLong(version.replaceFirst("-.*", ""));
        } catch (NumberFormatException _) {
            return Long.MIN_VALUE; // there is no output, or it is damaged
        }
    }

    private void attempt(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            report(e instanceof LocksUnavailableException ? String.valueOf(e.getMessage()) : e.toString());
        }
    }

    private void report(@Nullable String why) {
        List<CompletableFuture<Void>> givenUp = new ArrayList<>();
        synchronized (this) {
            if ((problem == null) != (why == null)) {
                news.accept(Optional.ofNullable(why));
            }
            problem = why;
            if (why != null) {
                givenUp.addAll(flushes.values());
                flushes.clear();
            }
        }
        givenUp.forEach(done -> done.complete(null));
    }
}
