package dev.highlander;

import dev.highlander.internal.hint.Requester;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of a request to hand a singleton over. {@link Highlander#stepDown(Key)} and {@link Highlander#move(Key,
 * String)} make one; the methods here are for a program that is no node itself.
 *
 * @param outcome whether it was done
 * @param node the node that leaves the key to others, or that has it after a move; empty unless that was done
 * @param answered the nodes that claim the key and answered. Nodes of earlier versions don't, and obey no request
 */
public record Handover(Outcome outcome, Optional<String> node, List<String> answered) {
    /** The ways in which a request can end. */
    public enum Outcome {
        DONE,
        /** No node that answers has the key. */
        NOT_HELD,
        /** The wanted node does not answer, or does not wait for the key. */
        NOT_WAITING,
        /** It was not done in time. The nodes may still be about to do it. */
        LATE
    }

    public Handover {
        answered = List.copyOf(answered);
    }

    /**
     * Asks the node that has {@code key} to stop its child, and to leave the key to others for a minute. Blocks until that node
     * answers, which is before the child has stopped.
     *
     * @param asker who asks, for the log of that node
     * @deprecated This was public for the command line only. Use {@link Highlander#stepDown(Key)}.
     */
    @Deprecated(since = "0.3.0")
    public static Handover stepDown(Messages nodes, Key key, String asker, Duration patience)
            throws InterruptedException {
        return Requester.stepDown(nodes, key, asker, patience);
    }

    /**
     * Asks all nodes but {@code to} to leave {@code key} to that one. Blocks until it has the key. Does nothing unless it waits for
     * the key.
     *
     * @param asker who asks, for the logs of the others
     * @deprecated This was public for the command line only. Use {@link Highlander#move(Key, String)}.
     */
    @Deprecated(since = "0.3.0")
    public static Handover move(Messages nodes, Key key, String to, String asker, Duration patience)
            throws InterruptedException {
        return Requester.move(nodes, key, to, asker, patience);
    }
}
