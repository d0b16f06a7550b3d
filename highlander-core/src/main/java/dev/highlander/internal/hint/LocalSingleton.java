package dev.highlander.internal.hint;

import dev.highlander.State;
import dev.highlander.lock.Key;
import org.jspecify.annotations.Nullable;

/**
 * A singleton of this node, as location, moves, drains and placement see it.
 *
 * <p>These features can read the singleton's state and make it leave its key to other nodes. No method can make it start a child
 * or keep a key, so a wrong hint never causes a second copy. All methods return at once.
 */
public interface LocalSingleton {
    Key key();

    State state();

    Placement placement();

    /** The location to report to other nodes; null if this node does not have the key. */
    @Nullable
    ReportedLocation location();

    /** The relation of this node to the key; null once the singleton is closed. */
    MoveMessage.@Nullable Share share();

    /** The state as placement sees it. Call this on the decisions thread. */
    PlacementMachine.Stage stage();

    /** Leaves the key to another node for {@code nanos}, unless a child is here. Call this on the decisions thread. */
    void defer(long nanos);

    /** Stops the child, and leaves the key to the target of a move for {@code nanos}. Zero ends the wait. */
    void makeWay(long nanos);

    /** Stops the child, and leaves the key to any other node for {@code nanos}. */
    void stepDown(long nanos);

    /** Checks again whether the singleton may run here, because a standstill has begun or ended. */
    void standstillsChanged();

    /** Runs {@code logging} on the thread of listeners, in order with the singleton's own log lines. */
    void report(Runnable logging);
}
