package dev.highlander.jdbc.internal.protocol;

import dev.highlander.internal.database.ServerHistory;
import dev.highlander.internal.database.SessionQuestion;
import java.util.List;
import java.util.Map;

/** One request to the database. Most are one statement, and each statement commits by itself (rule 9). */
public sealed interface Request {
    /** A request about several keys, by their ids. */
    sealed interface Batch extends Request {
        Map<String, ?> keys();
    }

    /** A request to the table of texts. A take may wait for one read, but goes ahead if that read fails. */
    sealed interface AboutTexts extends Request {}

    /** A request for certificates of death. They only save time, so taking keys does not depend on it. */
    sealed interface AboutCertificates extends Request {}

    /** Reads the values of {@link Server}, and checks that this user may take keys. */
    record ReadServer() implements Request {}

    /** Inserts the row of a new life. */
    record Enter(String life) implements Request {}

    /**
     * Confirms that the life has its row, on the named server. Also writes how often the life has released keys, for
     * other nodes to read.
     *
     * @param lowestBeat a row with a lower beat comes from an older copy of the table (rule 10)
     * @param number the new beat, which is above all that the life has sent before
     * @param freed is negative while the node lacks its {@link Mark}
     */
    record Beat(String life, String incarnation, long lowestBeat, long number, long freed) implements Request {}

    /** Reads the rows of all lives. */
    record Poll() implements Request {}

    /** Deletes the row of a life whose beat has not changed since it was read. */
    record Fence(String life, long beat) implements Request {}

    /** Deletes the row of a life of this node. */
    record Leave(String life) implements Request {}

    /**
     * Creates the rows of keys that have none, and reads which of these keys have no living holder. {@code keys} maps ids to
     * names.
     */
    record CreateAndFindFree(Map<String, String> keys) implements Batch {}

    /** Takes keys, each only if its token is still the one that was read. The other values are those of a {@link Beat}. */
    record Take(String life, String incarnation, long lowestBeat, Map<String, Tokens> keys) implements Batch {}

    /** The token that was read, and the token of the new term. */
    record Tokens(long seen, long next) {}

    /** Releases keys, each only if it still has the token of the released term. */
    record Release(String life, Map<String, Long> keys) implements Batch {}

    /** Records that the children of terms, given as tokens by their keys, die with {@code processes} (rule 11). */
    record Announce(String life, Map<String, Long> keys, String processes) implements AboutCertificates {}

    /** Reads the announcements of the present terms of keys. */
    record ReadTerms(List<String> keys) implements AboutCertificates {}

    /** Frees terms of another life whose processes are dead, each only if the key still has that holder and token (rule 12). */
    record Free(String life, Map<String, Long> keys) implements Batch, AboutCertificates {}

    /** Counts the keys of a life, and checks that this user may still take keys. */
    record Count(String life) implements Request {}

    /** Reads the keys of a life, with their tokens. Finds none on another incarnation of the server. */
    record ReadOwn(String life, String incarnation) implements Request {}

    /** Records that a node has completed the first wait in this incarnation of the server. */
    record Settle(String incarnation) implements Request {}

    /** Adds texts for other nodes, by their numbers. */
    record Say(String sender, Map<Long, String> texts) implements AboutTexts {}

    /** Reads all texts of the namespace, in the order of their senders and numbers. */
    record Hear() implements AboutTexts {}

    /** Deletes the texts of a sender up to a number. */
    record Forget(String sender, long upTo) implements AboutTexts {}

    /** Reads all notes, before a key is taken. */
    record ReadNotes() implements Request {}

    /** A request whose caller waits for the answer. The number matches the answer to the caller. */
    sealed interface Question extends Request {
        long number();
    }

    /** Writes or replaces a note. An empty text removes the note. */
    record Keep(long number, String id, String text) implements Question {}

    /** Like {@link Keep}, but only if the note is {@code expected}. An empty text stands for no note. */
    record Replace(long number, String id, String expected, String text) implements Question {}

    /** Reads all notes for a caller. */
    record Load(long number) implements Question {}

    /** Counts the records of jobs that this user could use. */
    record CountJobs(long number) implements Question {}

    /** Reads who holds a key. */
    record Ask(long number, String key) implements Question {}

    /** A question for {@link dev.highlander.internal.shared.ReservationShelf}. A heartbeat that a child needs goes first. */
    sealed interface AboutReservations extends Question {}

    record ReadReservations(long number, List<String> ids) implements AboutReservations {}

    /** Writes a record about a key, if it is {@code expected}. An empty text stands for no record. */
    record ReplaceReservation(long number, String id, String expected, String text) implements AboutReservations {}

    /** Reads the lives of the namespace's nodes that ignore reservations. */
    record ReadUnmarked(long number) implements AboutReservations {}

    record ReadBusySessions(long number) implements AboutReservations {}

    record ReadSilentTransactions(long number, long silenceMillis) implements AboutReservations {}

    /** {@code servers} is read only when the question is sent, because the node may reach another server until then. */
    record AskAboutSession(long number, SessionQuestion question, ServerHistory servers) implements AboutReservations {}
}
