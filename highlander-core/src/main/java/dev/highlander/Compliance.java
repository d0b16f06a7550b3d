package dev.highlander;

import dev.highlander.Standstill.Kind;
import dev.highlander.internal.hint.Requester;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Notes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of a request to drain a node or pause a key, or to end that. {@link Highlander#drain} and its neighbours
 * make one; the methods here are for a program that is no node itself.
 *
 * @param nodes the nodes that obey. Nodes of earlier versions don't, and don't answer
 * @param busy those of them that had not stopped everything within a minute
 * @param lasting whether the lock service has told it to nodes that start later
 */
public record Compliance(List<String> nodes, List<String> busy, boolean lasting) {
    public Compliance {
        nodes = List.copyOf(nodes);
        busy = List.copyOf(busy);
    }

    /**
     * Has the lock service remember a standstill, if it can, and tells it to all nodes. Blocks until those that answer run nothing any more.
     *
     * @param notes of the lock service, if it has any
     * @param name the node or the key
     * @param asker who asks, for people who wonder why nothing runs
     * @param answers how long an answer may take
     * @throws IllegalStateException if the lock service can't be reached
     * @deprecated This was public for the command line only. Use {@link Highlander#drain} or {@link Highlander#pause(String)}.
     */
    @Deprecated(since = "0.3.0")
    public static Compliance begin(
            Messages nodes, Optional<Notes> notes, Kind kind, String name, String asker, Duration answers)
            throws InterruptedException {
        return Requester.begin(nodes, notes, kind, name, asker, answers);
    }

    /**
     * Ends a standstill. The rest is as with {@link #begin}.
     *
     * @deprecated This was public for the command line only. Use {@link Highlander#undrain} or {@link Highlander#resume(String)}.
     */
    @Deprecated(since = "0.3.0")
    public static Compliance end(
            Messages nodes, Optional<Notes> notes, Kind kind, String name, String asker, Duration answers)
            throws InterruptedException {
        return Requester.end(nodes, notes, kind, name, asker, answers);
    }
}
