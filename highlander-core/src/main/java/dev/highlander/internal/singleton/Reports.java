package dev.highlander.internal.singleton;

import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.singleton.SingletonMachine.Action;
import dev.highlander.internal.supervisor.TreeListener;
import java.time.Duration;
import java.util.OptionalLong;

/** Gets what a runner has to tell the log and the listeners. Each method must return at once, and none can affect a decision. */
public interface Reports extends StuckReport.Listener {
    /** The view already shows the new state. */
    void changed(Action.Changed change, OptionalLong token);

    void childStarts();

    /** A term has begun, and the term before it is not known to have closed its connections. */
    void tookOverAfterFailure();

    /** The listener for the children of the singleton's tree. */
    TreeListener tree();

    /** {@code timeLeft} is how long a successor still waits, or how long a child without its lock may still run. */
    void reservationChanged(ReservationStatus status, Duration timeLeft);

    void broken(Action action, Throwable cause);

    void locksClosed(IllegalStateException why);

    /** Whether the current thread is the one that calls listeners. */
    boolean isCurrent();
}
