package dev.highlander.internal.request;

import java.util.List;
import java.util.Optional;

/**
 * Decides which messages to send, so that other nodes carry out a request.
 *
 * @param <M> the messages
 * @param <R> the result
 */
interface RequestMachine<M, R> {
    /** Takes the messages that have arrived, and returns the messages to send to all nodes. */
    List<M> on(List<M> heard, long now);

    /** The time of the next call of {@link #on}, unless a message arrives earlier. */
    long wakeAt();

    /** The result, once the request has finished. */
    Optional<R> result();
}
