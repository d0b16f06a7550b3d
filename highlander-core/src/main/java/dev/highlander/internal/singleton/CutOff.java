package dev.highlander.internal.singleton;

import dev.highlander.Term;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Rule G8: the last step before a halt, in which a child's handlers lose the resources that they may be waiting for. It neither delays the
 * halt nor hastens a release, so each handler must still return by itself.
 */
public final class CutOff {
    /** Well below the time that a child has to obey its kill after a freeze. */
    private static final long POLL_NANOS = 5_000_000L;

    private record Steps(Runnable fence, Runnable cut, BooleanSupplier isInHandler) {}

    private final Time time;

    /** A tree may have several children with handlers. */
    private final List<Steps> steps = new CopyOnWriteArrayList<>();

    private volatile boolean isPossible;
    private volatile boolean isExpected = true;
    private volatile boolean hasBegun;
    private volatile boolean isComplete;
    private volatile long haltAt;

    CutOff(Time time) {
        this.time = time;
    }

    /** Empty if no halt can end the child of {@code term}, as with {@code WhenStuck.REPORT}. */
    public static Optional<CutOff> of(Term term) {
        return term instanceof HeldTerm held && held.cutOff.isPossible ? Optional.of(held.cutOff) : Optional.empty();
    }

    void setPossible(boolean possible) {
        isPossible = possible;
    }

    /**
     * Adds what happens, on a thread of its own.
     *
     * @param fence keeps the handlers from acknowledging their messages
     * @param cut makes the handlers fail. It follows the fence, because a handler may acknowledge even after a failure
     * @param isInHandler whether the fence would protect the message of the current thread
     */
    public void addSteps(Runnable fence, Runnable cut, BooleanSupplier isInHandler) {
        steps.add(new Steps(fence, cut, isInHandler));
    }

    /** If so, the outcome of a handler says nothing about its message, which must stay with its source. */
    public boolean hasBegun() {
        return hasBegun;
    }

    /** Valid only once this has begun. */
    public Duration timeUntilHalt() {
        return Duration.ofNanos(haltAt - time.nanos());
    }

    /** Does not block. */
    void begin(long haltAt) {
        this.haltAt = haltAt;
        hasBegun = true;
        if (!steps.isEmpty()) {
            time.fork("highlander-cut-off", () -> {
                steps.forEach(each -> each.fence.run());
                if (time.nanos() < haltAt) { // the process may have been frozen since the decision
                    steps.forEach(each -> each.cut.run());
                    isComplete = true;
                }
            });
        }
    }

    /** Says that the child is killed or has ended. A cut-off for a lost key has begun by then, unless a long freeze has made it too late. */
    void expectNone() {
        isExpected = false;
    }

    /**
     * Holds a failing handler back from the loss of its key until the cut-off, because its library could otherwise discard the message.
     * Returns at once on other threads. An interrupt is kept, but does not end the wait.
     */
    public void awaitIfLost(BooleanSupplier isHeld) {
        boolean isInterrupted = false;
        while (isPending(isHeld) && steps.stream().anyMatch(each -> each.isInHandler.getAsBoolean())) {
            isInterrupted |= Thread.interrupted();
            LockSupport.parkNanos(this, POLL_NANOS);
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isPending(BooleanSupplier isHeld) {
        boolean mayStillBegin = isExpected; // read first, because it is written after hasBegun
        return hasBegun ? !isComplete : mayStillBegin && !isHeld.getAsBoolean();
    }
}
