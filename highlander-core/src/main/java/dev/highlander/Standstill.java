package dev.highlander;

import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.internal.status.StatusReader;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/**
 * A node that is drained, or a key that is paused. Nothing runs on that node, or under that key, until somebody undrains or
 * resumes it.
 *
 * @param kind whether a node is drained or a key is paused
 * @param name the name of the node, or the key
 * @param asker the name of the caller that requested the standstill
 * @param since the time of the request
 * @param lasting whether the lock service stores the standstill; otherwise a drain ends with the drained process, and a
 *     pause with the last node that remembers it. On Postgres, nodes that store the records of jobs remember it across a restart
 */
public record Standstill(Kind kind, String name, String asker, Instant since, boolean lasting) {
    /** The subject of a standstill: a drained node or a paused key. */
    public enum Kind {
        NODE,
        KEY
    }

    public Standstill {
        MessageCodec.check(name);
        MessageCodec.check(asker);
        if (kind == Kind.KEY) {
            Key.parse(name).normal(); // throws if this is not a key
        }
    }

    /**
     * Reads the standstills in the {@linkplain dev.highlander.lock.Notes notes} of a lock service.
     *
     * @deprecated This was public for the command line only. Use {@link Status#standstills()}.
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // callers must not inline an internal class
    public static List<Standstill> ofNotes(Map<String, String> notes) {
        return StatusReader.standstillsIn(notes);
    }

    /**
     * Asks all nodes which standstills they obey. Waits for {@code timeout}, then returns their answers.
     *
     * @deprecated This was public for the command line only. Use {@link Status#standstills()}.
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // callers must not inline an internal class
    public static List<Standstill> ask(Messages nodes, Duration timeout) throws InterruptedException {
        return StatusReader.standstills(nodes, timeout);
    }

    /** Describes the standstill in a sentence without a full stop. */
    @Override
    public String toString() {
        return (kind == Kind.NODE ? "the node " + name + " is drained" : "the key " + name + " is paused") + " since "
                + since.truncatedTo(ChronoUnit.SECONDS) + ", by " + asker;
    }
}
