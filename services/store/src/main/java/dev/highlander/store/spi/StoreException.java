package dev.highlander.store.spi;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.LocksUnavailableException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A request to a {@link Store} has failed. A write may have been carried out, or may be carried out later. */
public final class StoreException extends LocksUnavailableException {
    private static final long serialVersionUID = 1;

    private final transient Problem problem;
    private final boolean refusal;
    private final Duration pause;

    private StoreException(Problem problem, boolean refusal, Duration pause, @Nullable Throwable cause) {
        super(problem.toString(), cause);
        this.problem = problem;
        this.refusal = refusal;
        this.pause = pause;
    }

    /**
     * The store can't be reached, or did not answer in time. If {@code cause} is a {@link java.util.concurrent.TimeoutException}, a node
     * that is starting tries once more before it reports the problem, because its first requests also load the client.
     */
    public static StoreException outage(Problem problem, @Nullable Throwable cause) {
        return new StoreException(problem, false, Duration.ZERO, cause);
    }

    /** The store asks for a pause. Only heartbeats go on meanwhile. */
    public static StoreException busy(Problem problem, Duration pause) {
        return new StoreException(problem, false, pause, null);
    }

    /** The store refuses, for example for a missing right. An operator has to act, unless the problem {@link Store#mayPass}. */
    public static StoreException refusal(Problem problem, @Nullable Throwable cause) {
        return new StoreException(problem, true, Duration.ZERO, cause);
    }

    public Problem problem() {
        return problem;
    }

    public boolean isRefusal() {
        return refusal;
    }

    public Duration pause() {
        return pause;
    }
}
