package dev.highlander.jdbc.internal.protocol;

import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The reply to a {@link Request}. */
public sealed interface Reply {
    /** How many rows were changed or counted. */
    record Rows(long count) implements Reply {}

    record ServerRead(Server server) implements Reply {}

    /** The rows of all lives. {@code texts} counts the rows of this namespace in the table of messages. */
    record Nodes(List<NodeRow> rows, long texts) implements Reply {}

    /** The row of one life. */
    record NodeRow(String life, long beat, long freed, long lease) {}

    /**
     * Keys with their tokens. Depending on the request, the keys are free, were just taken, or belong to the life.
     *
     * @param named the rows of a {@link Request.CreateAndFindFree} that name a holder. The key is also free if that life has no row
     * @param created the keys that had no row before a {@link Request.CreateAndFindFree}
     */
    record Keys(Map<String, Long> tokens, Map<String, HeldRow> named, Set<String> created) implements Reply {
        public Keys(Map<String, Long> tokens) {
            this(tokens, Map.of(), Set.of());
        }
    }

    record HeldRow(String life, long token) {}

    /** Announced terms, by their keys. */
    record Terms(Map<String, TermRow> rows) implements Reply {}

    /** The announcement of one term: its child dies with {@code processes}. */
    record TermRow(String life, long token, String processes) {}

    record Texts(List<TextRow> rows) implements Reply {}

    /** A text and its number among those of its sender. */
    record TextRow(String sender, long number, String text) {}

    /** Texts by their ids. */
    record Notes(Map<String, String> texts) implements Reply {}

    /** The database has no table of notes. */
    record NoNotes() implements Reply {}

    /** Records about keys, by their ids. */
    record Reservations(Map<String, String> texts) implements Reply {}

    /** The names of nodes, by the rows of their lives. */
    record Unmarked(Map<NodeRow, String> names) implements Reply {}

    record BusySessions(Map<String, String> descriptions) implements Reply {}

    record SilentTransactions(List<SilentTransaction> found) implements Reply {}

    record AboutSession(SessionQuestion.Answer answer) implements Reply {}

    /** A question about reservations has no answer now. Only the caller has a problem, so no other request is delayed. */
    record Unusable(Problem problem) implements Reply {}

    record Held(Optional<Holder> holder) implements Reply {}

    /** The database has rolled back the request, because of a deadlock for instance. It can be sent again. */
    record Undone() implements Reply {}

    /** The database refuses the request, or a lock blocks it. An immediate retry would fail too. */
    record Refused() implements Reply {}

    /** The outcome is unknown. The connection is closed, and the request may still be executed. */
    record None() implements Reply {}
}
