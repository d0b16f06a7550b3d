package dev.highlander;

import dev.highlander.internal.hint.MessageCodec;
import dev.highlander.internal.hint.MoveMessage;
import dev.highlander.internal.hint.Requester;
import dev.highlander.lock.Messages;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/**
 * A node that is drained, or a key that is paused. Nothing runs on that node, or under that key, until somebody ends it.
 *
 * @param kind which of the two it is
 * @param name the name of the node, or the key
 * @param asker who asked for it
 * @param since when somebody asked
 * @param lasting whether the lock service remembers it; otherwise it ends with each process that has heard of it
 */
public record Standstill(Kind kind, String name, String asker, Instant since, boolean lasting) {
    /** The kinds of things that can stand still. */
    public enum Kind {
        NODE,
        KEY
    }

    public Standstill {
        MessageCodec.check(name);
        MessageCodec.check(asker);
        MoveMessage.checkName(kind, name);
    }

    /**
     * Reads those that a lock service remembers in its {@linkplain dev.highlander.lock.Notes notes}.
     *
     * @deprecated This was public for the command line only. Use {@link Status#standstills()}.
     */
    @Deprecated(since = "0.3.0")
    public static List<Standstill> ofNotes(Map<String, String> notes) {
        return Requester.standstillsIn(notes);
    }

    /**
     * Asks all nodes for those that they obey, and returns what was heard when {@code patience} is over.
     *
     * @deprecated This was public for the command line only. Use {@link Status#standstills()}.
     */
    @Deprecated(since = "0.3.0")
    public static List<Standstill> ask(Messages nodes, Duration patience) throws InterruptedException {
        return Requester.standstills(nodes, patience);
    }

    /** A sentence without its full stop. */
    @Override
    public String toString() {
        return (kind == Kind.NODE ? "the node " + name + " is drained" : "the key " + name + " is paused") + " since "
                + since.truncatedTo(ChronoUnit.SECONDS) + ", by " + asker;
    }
}
