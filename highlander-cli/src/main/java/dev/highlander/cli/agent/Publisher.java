package dev.highlander.cli.agent;

import dev.highlander.Transition;
import dev.highlander.internal.job.record.AgentRecords;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.internal.verdict.Listing;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.annotation.concurrent.GuardedBy;

/**
 * Lets other machines know the jobs of this agent. It answers {@code highlander status}, marks the records of removed jobs, and stores the
 * {@link AgentKeys}. It writes only after a change.
 */
final class Publisher {
    private static final long PAUSE_MILLIS = 200;
    private static final long RETRY_MILLIS = 5_000;
    /** The pause between two looks for a missing store. */
    private static final long LOOK_MILLIS = 10_000;
    /** An asker repeats its question. It gets a second answer only if the first may have been lost. */
    private static final long REPEAT_NANOS = 3_000_000_000L;

    private final Agent.Parts parts;
    private final Supplier<Listing> listing;
    private final Predicate<Key> isScheduled;
    private final AgentKeys keys;
    /** Has two threads, so that a slow store does not delay the listing. */
    private final ScheduledExecutorService work =
            Executors.newScheduledThreadPool(2, Daemons.factory("highlander-publish"));

    private final AtomicBoolean isListingDue = new AtomicBoolean();
    private final AtomicBoolean isMarkingDue = new AtomicBoolean();
    private final AtomicBoolean areKeysDue = new AtomicBoolean();
    private final Map<String, Long> answeredAt = new ConcurrentHashMap<>();
    private final Object marking = new Object();

    /** Is prepared beforehand, because the answer must precede that to the roll call. */
    private volatile Function<String, List<String>> answers = _ -> List.of();

    private volatile Optional<Listing> prepared = Optional.empty();

    @GuardedBy("marking")
    private boolean hasComplained;

    Publisher(
            Agent.Parts parts,
            Supplier<Listing> listing,
            Predicate<Key> isScheduled,
            Supplier<Set<Key>> claimed,
            BiConsumer<Key, String> whenMoved) {
        this.keys = new AgentKeys(parts, claimed, this::jobsChanged, whenMoved);
        this.parts = parts;
        this.listing = listing;
        this.isScheduled = isScheduled;
        parts.locks().messages().ifPresent(nodes -> {
            var _ = nodes.listen(text -> {
                Listing.callIn(text).ifPresent(call -> answer(nodes, call));
                prepared.flatMap(own -> own.signOfLife(text))
                        .ifPresent(sign -> MessageCodec.send(nodes, List.of(sign)));
            });
        });
    }

    /** Runs on the thread of the lock service. */
    private void answer(Messages nodes, String call) {
        long now = System.nanoTime();
        answeredAt.values().removeIf(at -> now - at >= REPEAT_NANOS);
        if (answeredAt.putIfAbsent(call, now) == null) {
            MessageCodec.send(nodes, answers.apply(call));
        }
    }

    void listingChanged() {
        once(isListingDue, PAUSE_MILLIS, this::prepare);
    }

    private synchronized void prepare() {
        Listing present = listing.get();
        prepared = Optional.of(present);
        answers = present.answers();
    }

    /** Call this after each reading of the file, and after the end of a job that has left it. */
    void jobsChanged() {
        once(isMarkingDue, PAUSE_MILLIS, this::mark);
    }

    void follow(Transition change) {
        if (keys.follow(change)) {
            once(areKeysDue, PAUSE_MILLIS, () -> tryToStoreKeys(_ -> jobsChanged()));
        }
    }

    /** Stores that a shared key has left the file. {@code token} is that of its last term on this agent. */
    void sharedKeyRemoved(Key key, long token) {
        keys.retire(key, token);
        jobsChanged();
    }

    /** Stores that this agent has stopped in order. Call this after the release of its keys. */
    CompletableFuture<Void> stopped() {
        keys.stopped();
        return CompletableFuture.runAsync(
                () -> tryToStoreKeys(why -> {
                    if (keys.hasStore()) {
                        parts.narrator()
                                .warn("this shutdown can't be recorded, so highlander status may report it as a crash. "
                                        + why);
                    }
                }),
                work);
    }

    private void tryToStoreKeys(Consumer<String> whenFailed) {
        try {
            if (parts.locks().condition().isReached()) {
                synchronized (marking) {
                    keys.store();
                }
            } else {
                whenFailed.accept("The lock service is unreachable.");
            }
        } catch (RuntimeException e) {
            whenFailed.accept(String.valueOf(e.getMessage()));
        }
    }

    private void once(AtomicBoolean isDue, long millis, Runnable task) {
        if (!isDue.getAndSet(true)) {
            Runnable due = () -> {
                isDue.set(false);
                task.run();
            };
            var _ = work.schedule(due, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void mark() {
        if (!parts.locks().condition().isReached()) {
            once(isMarkingDue, PAUSE_MILLIS, this::mark);
            return;
        }
        synchronized (marking) {
            try {
                if (!AgentRecords.update(parts.locks().jobRecords(), parts.file(), isScheduled)) {
                    once(isMarkingDue, LOOK_MILLIS, this::mark);
                }
                keys.store();
                hasComplained = false;
            } catch (RuntimeException e) {
                if (!hasComplained && parts.locks().condition().isReached()) {
                    parts.narrator()
                            .warn("the records of jobs can't be updated, so highlander status may be out of date."
                                    + " The agent tries again. " + e.getMessage());
                    hasComplained = true;
                }
                once(isMarkingDue, RETRY_MILLIS, this::mark);
            }
        }
    }
}
