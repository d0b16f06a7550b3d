package dev.highlander.internal.singleton;

import dev.highlander.Term;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Rule G8: the last step before a halt, in which a child's handlers lose the resources that they may be waiting for. It neither delays the
 * halt nor hastens a release, so each handler must still return by itself.
 */
public final class CutOff {
    private record Steps(Runnable blockAcks, Runnable cut, Runnable keep) {}

    private final Time time;

    /** A tree may have several children with handlers. */
    private final List<Steps> steps = new CopyOnWriteArrayList<>();

    private volatile boolean isPossible;
    private volatile boolean hasBegun;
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
     * @param blockAcks keeps the handlers from acknowledging their messages
     * @param cut makes the handlers fail. It follows {@code blockAcks}, because a handler may acknowledge even after a failure
     * @param keep is like {@code blockAcks}, but runs on a handler's thread and affects only that handler. It must ignore other threads
     */
    public void addSteps(Runnable blockAcks, Runnable cut, Runnable keep) {
        steps.add(new Steps(blockAcks, cut, keep));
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
                steps.forEach(each -> each.blockAcks.run());
                if (time.nanos() < haltAt) { // the process may have been frozen since the decision
                    steps.forEach(each -> each.cut.run());
                }
            });
        }
    }

    /**
     * Blocks the acknowledgement of the current thread's handler alone, so that its message stays with its source. Call this after a lost
     * key, before you make that handler fail. It keeps its connections until the cut-off. Does nothing outside a handler.
     */
    public void keepCurrentMessage() {
        steps.forEach(each -> each.keep.run());
    }
}
