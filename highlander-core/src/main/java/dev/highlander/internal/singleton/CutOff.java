package dev.highlander.internal.singleton;

import dev.highlander.Term;
import dev.highlander.time.Time;
import java.util.Optional;

/**
 * Rule G8: the last step before a halt, in which a child's handlers lose the resources that they may be waiting for. It neither delays the
 * halt nor hastens a release, so each handler must still return by itself.
 */
public final class CutOff {
    private record Steps(Runnable fence, Runnable cut) {}

    private final Time time;
    private volatile boolean isPossible;
    private volatile boolean hasBegun;
    private volatile Optional<Steps> steps = Optional.empty();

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
     * Sets what happens, on a thread of its own.
     *
     * @param fence keeps the handlers from acknowledging their messages
     * @param cut makes the handlers fail. It follows the fence, because a handler may acknowledge even after a failure
     */
    public void setSteps(Runnable fence, Runnable cut) {
        steps = Optional.of(new Steps(fence, cut));
    }

    /** If so, the outcome of a handler says nothing about its message, which must stay with its source. */
    public boolean hasBegun() {
        return hasBegun;
    }

    /** Does not block. */
    void begin(long haltAt) {
        hasBegun = true;
        steps.ifPresent(each -> time.fork("highlander-cut-off", () -> {
            each.fence.run();
            if (time.nanos() < haltAt) { // the process may have been frozen since the decision
                each.cut.run();
            }
        }));
    }
}
