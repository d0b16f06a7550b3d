package dev.highlander;

import dev.highlander.internal.request.Requester;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@link Highlander#stepDown(Key)} or {@link Highlander#move(Key, String)}.
 *
 * @param outcome whether the request was carried out
 * @param node the node that steps down, or that has the key after a move; empty unless the outcome is {@code DONE}
 * @param answered the nodes that claim the key and answered. Nodes of earlier versions neither obey nor answer
 * @deprecated Only deprecated methods return this. Use {@link Highlander#request}, whose {@link Receipt} tells more.
 */
@Deprecated(since = "0.7.0")
public record Handover(Outcome outcome, Optional<String> node, List<String> answered) {
    /**
     * The ways in which a request can end.
     *
     * @deprecated Use {@link Highlander#request}, which reports a {@link Receipt.Outcome}.
     */
    @Deprecated(since = "0.7.0")
    public enum Outcome {
        DONE,
        /** No node that answers has the key. */
        NOT_HELD,
        /** The wanted node does not answer, or does not wait for the key. */
        NOT_WAITING,
        /** The request timed out. The nodes may still carry it out. */
        LATE
    }

    public Handover {
        answered = List.copyOf(answered);
    }

    /**
     * Asks the node that has {@code key} to stop its child, and to leave the key to others for a minute. Blocks until the holder
     * answers. The child may still be stopping then.
     *
     * @param asker the name of the caller, for the holder's log
     * @deprecated This was public for the command line only. Use {@link Highlander#request}.
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // callers must not inline an internal class
    public static Handover stepDown(Messages nodes, Key key, String asker, Duration timeout)
            throws InterruptedException {
        return Requester.stepDown(nodes, key, asker, timeout);
    }

    /**
     * Asks all nodes but {@code to} to leave {@code key} to that node. Blocks until {@code to} has the key. Does
     * nothing unless {@code to} is a standby.
     *
     * @param asker the name of the caller, for the logs of the nodes
     * @deprecated This was public for the command line only. Use {@link Highlander#request}.
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // callers must not inline an internal class
    public static Handover move(Messages nodes, Key key, String to, String asker, Duration timeout)
            throws InterruptedException {
        return Requester.move(nodes, key, to, asker, timeout);
    }
}
