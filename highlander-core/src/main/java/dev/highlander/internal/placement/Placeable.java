package dev.highlander.internal.placement;

import dev.highlander.lock.Key;

/**
 * A singleton of this node, as placement sees it. No method can make it start a child or keep a key, so a wrong decision never causes a
 * second copy. All methods return at once.
 */
public interface Placeable {
    Key key();

    Placement placement();

    /** The state as placement sees it. Call this on the decisions thread. */
    PlacementMachine.Stage stage();

    /** Call this on the decisions thread. */
    Mobility mobility();

    Failures failures();

    /** Steps down for {@code nanos} as soon as all jobs are idle, if one of them still keeps failing. Zero takes that back. */
    void leaveWhenIdle(long nanos);

    /** Leaves the key to another node for {@code nanos}, unless a child is here. Call this on the decisions thread. */
    void defer(long nanos);

    /** Stops the child, and leaves the key to the target of a move for {@code nanos}. Zero ends the wait. */
    void makeWay(long nanos);
}
