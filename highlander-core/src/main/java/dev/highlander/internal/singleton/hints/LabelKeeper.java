package dev.highlander.internal.singleton.hints;

import dev.highlander.Term;
import dev.highlander.internal.singleton.NodeResources;
import dev.highlander.internal.thread.WrongThread;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.spi.PodLabel;
import dev.highlander.time.Agenda;
import dev.highlander.time.DurationText;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a label on this pod while a singleton's child runs, and off it at all other times. Runs on the decisions thread. Each
 * attempt gets a thread of its own, so a removal never waits for a request that hangs.
 */
final class LabelKeeper {
    private static final long FIRST_PAUSE_NANOS = 100_000_000L;
    private static final long MAX_PAUSE_NANOS = 5_000_000_000L;
    /** The holder repeats its work this often, because a late request of another pod or an operator may have undone it. */
    private static final long CHECK_NANOS = 10_000_000_000L;

    private final PodLabel label;
    private final Key key;
    private final Time time;
    private final Agenda decisions;
    private final Executor forks;
    private final Consumer<@Nullable Problem> problems;

    /** The term whose child runs; null while the label should be off. */
    private @Nullable Term running;
    /** The number of the latest attempt. The results of earlier attempts are ignored. */
    private volatile long attempts;

    private boolean removing;
    private boolean removed;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private Agenda.Timer next = () -> {};
    private @Nullable Runnable waiting;
    private volatile @Nullable Problem problem;

    LabelKeeper(PodLabel label, Key key, Time time, NodeResources threads, Consumer<@Nullable Problem> problems) {
        this.label = label;
        this.key = key;
        this.time = time;
        this.decisions = threads.decisions();
        this.forks = threads.executor();
        this.problems = problems;
    }

    String name() {
        return label.name();
    }

    Optional<Problem> problem() {
        return Optional.ofNullable(problem);
    }

    /** Removes the label, because an earlier container of this pod may have been killed while it had the label. */
    void begin() {
        attempt();
    }

    /** {@code term} is the term whose child runs now, or null if none runs. */
    @SuppressWarnings("ReferenceEquality")
    void follow(@Nullable Term term) {
        if (running != term) {
            running = term;
            pauseNanos = FIRST_PAUSE_NANOS;
            if (!removing) { // otherwise the removal could land after the label
                attempt();
            }
        }
    }

    /**
     * Takes the label off, and returns false if it is off already. Otherwise {@code then} runs once: when the label has been removed, or
     * after {@code nanos}. The removal is repeated even after that.
     */
    boolean awaitsRemoval(long nanos, Runnable then) {
        follow(null);
        if (removed) {
            return false;
        }
        Agenda.Timer limit = decisions.at(Time.plus(time.nanos(), nanos), () -> {
            if (problem == null) {
                report(new Problem(
                        "LABEL_NOT_REMOVED",
                        "The label " + label + " was not removed from this pod within "
                                + DurationText.of(Duration.ofNanos(nanos))
                                + ", but the key is released anyway. This pod may still carry the label.",
                        "Check the API server of Kubernetes; the next holder removes the label too."));
            }
            stopWaiting();
        });
        waiting = () -> {
            limit.cancel();
            then.run();
        };
        return true;
    }

    /** Abandons the present attempt, and cancels the next one. A request that is under way goes on. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the decisions thread writes
    void cancel() {
        assert decisions.isCurrent() : WrongThread.record();
        attempts++;
        next.cancel();
    }

    private void attempt() {
        cancel();
        long number = attempts;
        Term term = running;
        removing = term == null;
        removed = false;
        Supplier<Optional<Problem>> request = term == null
                ? () -> label.remove(key)
                : () -> label.set(key, () -> attempts == number && term.isHeld());
        forks.execute(() -> {
            try {
                var _ = time.fork(key + "-label", () -> send(number, request));
            } catch (Throwable t) { // no thread is available
                failed(number, t);
            }
        });
    }

    private void send(long number, Supplier<Optional<Problem>> request) {
        try {
            Problem found = request.get().orElse(null);
            decisions.execute(() -> done(number, found));
        } catch (Throwable t) {
            failed(number, t);
        }
    }

    private void failed(long number, Throwable why) {
        Problem found = new Problem(
                "LABEL_FAILED",
                "The label " + label + " could not be changed: " + why + ".",
                "Highlander tries again; please report this if it keeps failing.");
        decisions.execute(() -> done(number, found));
    }

    private void done(long number, @Nullable Problem found) {
        if (number != attempts) {
            return;
        }
        boolean wasRemoval = removing;
        removing = false;
        report(found);
        if (wasRemoval && running != null) {
            attempt();
        } else if (found != null) {
            repeatAfter(pauseNanos);
            pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
        } else if (wasRemoval) {
            removed = true;
            stopWaiting();
        } else {
            pauseNanos = FIRST_PAUSE_NANOS;
            repeatAfter(CHECK_NANOS);
        }
    }

    private void repeatAfter(long nanos) {
        next = decisions.at(Time.plus(time.nanos(), nanos), this::attempt);
    }

    private void stopWaiting() {
        Runnable then = waiting;
        waiting = null;
        if (then != null) {
            then.run();
        }
    }

    private void report(@Nullable Problem found) {
        if (found == null ? problem != null : !found.equals(problem)) {
            problem = found;
            problems.accept(found);
        }
    }
}
