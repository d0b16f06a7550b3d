package dev.highlander;

import dev.highlander.Standstill.Kind;
import dev.highlander.internal.request.Requester;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Notes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@link Highlander#drain}, {@link Highlander#pause(String)}, or a request that ends one of them.
 *
 * @param nodes the nodes that obey. Nodes of earlier versions neither obey nor answer
 * @param busy the nodes that may still run something: they had not stopped it within a minute, do not obey, or hold a key
 *     and do not answer
 * @param lasting whether the lock service stores the request for nodes that start later
 * @deprecated Only deprecated methods return this. Use {@link Highlander#request}, whose {@link Receipt} tells more.
 */
@Deprecated(since = "0.7.0")
public record Compliance(List<String> nodes, List<String> busy, boolean lasting) {
    public Compliance {
        nodes = List.copyOf(nodes);
        busy = List.copyOf(busy);
    }

    /**
     * Drains a node or pauses a key, and stores the standstill if the lock service keeps notes. Blocks until every node that
     * answers has stopped the affected children.
     *
     * @param notes the notes of the lock service, if it has any
     * @param name the node or the key
     * @param asker the name of the caller, for people who wonder why nothing runs
     * @param answers how long an answer may take
     * @throws IllegalStateException if the lock service can't be reached
     * @deprecated This was public for the command line only. Use {@link Highlander#request}.
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // callers must not inline an internal class
    public static Compliance begin(
            Messages nodes, Optional<Notes> notes, Kind kind, String name, String asker, Duration answers)
            throws InterruptedException {
        return new Requester(nodes, notes, asker, "", answers).comply(Request.of(kind, name, true), Optional.empty());
    }

    /**
     * Ends a standstill. The parameters are those of {@link #begin}.
     *
     * @deprecated This was public for the command line only. Use {@link Highlander#request}.
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // callers must not inline an internal class
    public static Compliance end(
            Messages nodes, Optional<Notes> notes, Kind kind, String name, String asker, Duration answers)
            throws InterruptedException {
        return new Requester(nodes, notes, asker, "", answers).comply(Request.of(kind, name, false), Optional.empty());
    }
}
