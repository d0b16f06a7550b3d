package dev.highlander.internal.hint;

import java.util.List;
import java.util.Optional;

/**
 * Decides what to say to other nodes, so that they do what somebody asks.
 *
 * @param <R> the result
 */
interface RequestMachine<R> {
    /** Gets what was heard, and returns what to say to all nodes. */
    List<MoveMessage> on(List<MoveMessage> heard, long now);

    /** The time of the next call of {@link #on}, if nothing is heard before. */
    long wakeAt();

    /** The result, once the request is over. */
    Optional<R> result();
}
