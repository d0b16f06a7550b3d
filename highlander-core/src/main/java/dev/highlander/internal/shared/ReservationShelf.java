package dev.highlander.internal.shared;

import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The part of a lock service that reservations need: their records, which are on the {@link KeyShelf}, and the nodes that would
 * ignore them. A node carries a <em>mark</em> in the lock service if it obeys reservations.
 *
 * <p>{@link #read}, {@link #replace}, {@link #unmarkedNodes}, and the three questions about sessions block for a bounded
 * time, and throw {@link dev.highlander.lock.LocksUnavailableException} with a remedy if the answer is unknown. Several threads may call
 * them at once. They work on a node without the records of jobs, create no table, and never cost a running child its key.
 * All other methods return at once.
 */
public interface ReservationShelf extends LockScope.Source {
    /**
     * The {@link Locks} of a service with reservations, or their job records if the class of the locks is public. {@link ShelfOffer} makes
     * each of their holds a source too.
     */
    interface Source {
        ReservationShelf reservations();
    }

    static Optional<ReservationShelf> of(Locks locks) {
        if (locks instanceof Source own) {
            return Optional.of(own.reservations());
        }
        return locks.jobRecords() instanceof Source source ? Optional.of(source.reservations()) : Optional.empty();
    }

    /** Whether any node may reserve {@code key}. A key that is shared with other libraries is never reserved, because they would not wait. */
    boolean covers(Key key);

    /**
     * Whether this node makes reservations. It makes none with {@code stop-on-outage}. On a server that is not known to keep its records,
     * it makes them only if the setting {@code outlast} {@code isSet}.
     */
    boolean reserves(boolean isSet);

    /**
     * Reads those of the records that exist, without a round trip for each. The result includes every write that had completed before
     * the call. A node without the mark finds none.
     */
    Map<String, String> read(Collection<String> ids);

    /** Like {@link KeyShelf#replaceKeyRecord}. If this returns true, every marked node reads the new text. */
    boolean replace(String id, String expected, String text);

    /**
     * Like {@link #replace}, for a text on which this node will rely. It fails if the record's place has changed since {@link
     * #unmarkedNodes} last found nobody, because other nodes might then read elsewhere.
     */
    default boolean reserve(String id, String expected, String text) {
        return replace(id, expected, text);
    }

    /** The names of the namespace's connected nodes that lack the mark, perhaps with this node. Frozen nodes count, but visitors do not. */
    List<String> unmarkedNodes();

    /**
     * Describes the other sessions in the database of the locks that may be executing a statement now, by their ids. A session whose
     * state is hidden counts. Empty unless the locks are on Postgres, MySQL or MariaDB.
     */
    default Map<String, String> busySessions() {
        return Map.of();
    }

    /** Lists the transactions in the database of the locks that have been silent for {@code atLeast}. Empty unless that is Postgres. */
    default List<SilentTransaction> silentTransactions(Duration atLeast) {
        return List.of();
    }

    /** Each answer but {@code GONE} proves that the node has just reached its database. */
    default SessionQuestion.Answer askAboutSession(SessionQuestion question) {
        return SessionQuestion.Answer.UNKNOWN;
    }

    /** Says whether a run relies on a reservation. If so, the node reconnects without backing off, so that it sees an unmarked node in time. */
    void reconnectUrgently(boolean isUrgent);

    /** The JDBC URL of the locks, which may hold a password. Empty if they are not in a database, or have never connected. */
    default Optional<String> jdbcUrl() {
        return Optional.empty();
    }
}
