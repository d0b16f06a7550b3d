package dev.highlander.postgres.internal.job;

import dev.highlander.internal.database.PostgresPrimary;
import dev.highlander.internal.database.PostgresSessionQuery;
import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.session.PostgresSession;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.ReservationMark;
import dev.highlander.postgres.internal.session.ReservationTables;
import dev.highlander.postgres.internal.session.SessionConnection.Asker;
import dev.highlander.postgres.internal.session.SessionSettings;
import dev.highlander.spi.NoteBoard;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The reservations of a node. They use the connection of its locks, so a node with singletons alone needs no other. Only a node that
 * stores records writes on its second connection, where a commit may wait for a standby without delaying a check.
 */
public final class PostgresReservations implements ReservationShelf {
    private static final long SECOND_LOOK_MILLIS = 50;

    private final PostgresSession session;
    private final Namespace namespace;
    private final boolean stopsOnOutage;
    private final @Nullable Writer writer;

    /** The backends that lacked the mark at the latest look. */
    private volatile Set<Integer> unmarked = Set.of();

    /** The mark that all nodes had at the latest look that found no unmarked one. */
    private volatile @Nullable LockId agreed;

    /** Only the thread of {@code connection} uses {@code tables}. */
    private record Writer(JobConnection connection, ReservationTables tables) {}

    /** {@code records} is null for a node that stores none. */
    PostgresReservations(PostgresSession session, SessionSettings settings, @Nullable JobConnection records) {
        this.session = session;
        this.namespace = settings.namespace();
        this.stopsOnOutage = settings.stopsOnOutage();
        this.writer = records == null
                ? null
                : new Writer(records, new ReservationTables(settings, records.lockMillis(), records::recordLockMillis));
    }

    /** Like {@link JobRecords#none}, for a node that still obeys reservations. */
    public static JobRecords withoutRecords(PostgresSession session, SessionSettings settings, Problem why) {
        return new WithoutRecords(JobRecords.none(why), new PostgresReservations(session, settings, null));
    }

    private record WithoutRecords(JobRecords none, ReservationShelf reservations) implements JobRecords, Source {
        @Override
        public Optional<Problem> absence() {
            return none.absence();
        }

        @Override
        public Map<String, String> read(Collection<String> ids) {
            return none.read(ids);
        }

        @Override
        public Map<String, String> readAll() {
            return none.readAll();
        }

        @Override
        public boolean replace(String id, String expected, String text) {
            return none.replace(id, expected, text);
        }
    }

    @Override
    public boolean covers(Key key) {
        return key instanceof Key.Named;
    }

    /** A reservation must be durable, so it needs the second connection. A job with stored records opens that before its first run. */
    @Override
    public boolean reserves(boolean isSet) {
        return !stopsOnOutage && writer != null && !writer.connection.awaitsFirstOpening();
    }

    @Override
    public Map<String, String> read(Collection<String> ids) {
        return session.questions.readReservations(List.copyOf(ids));
    }

    @Override
    public boolean replace(String id, String expected, String text) {
        return write(id, expected, text, _ -> true);
    }

    @Override
    public boolean reserve(String id, String expected, String text) {
        return write(id, expected, text, mark -> mark.equals(agreed));
    }

    private boolean write(String id, String expected, String text, Predicate<LockId> accepts) {
        NoteBoard.check(id, text);
        Writer durable = writer;
        if (durable == null || durable.connection.awaitsFirstOpening()) {
            return session.questions.await((mark, on) -> mark.replace(on, id, expected, text, accepts));
        }
        // A node that can't look for unmarked nodes must not renew. Besides, the write would hang on a server that is
        // gone.
        session.questions.requireConnection();
        return durable.connection.ask((on, again) ->
                PostgresJobRecords.certain(durable.tables.replace(on, id, expected, text, true, accepts), again));
    }

    /**
     * A session that ends loses its locks one by one. So a new sighting, which may stop a run, gets a second look. Before that look, this
     * node reviews its own mark, because the other node may only have been the first to notice a new table.
     */
    @Override
    public List<String> unmarkedNodes() {
        Map<Integer, String> found = listUnmarkedNodes(false);
        if (!unmarked.containsAll(found.keySet())) {
            try {
                Thread.sleep(SECOND_LOOK_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new LocksUnavailableException(
                        "The search for nodes that ignore reservations was interrupted.", e);
            }
            found = listUnmarkedNodes(true);
        }
        unmarked = found.keySet();
        return found.values().stream().distinct().sorted().toList();
    }

    private Map<Integer, String> listUnmarkedNodes(boolean reviewsFirst) {
        ReservationMark.Listing listing =
                session.questions.await((mark, on) -> mark.listUnmarkedNodes(on, reviewsFirst));
        if (listing.unmarked().isEmpty()) {
            agreed = listing.mark();
        }
        return listing.unmarked();
    }

    @Override
    public Map<String, String> busySessions() {
        List<Map.Entry<String, String>> rows = session.questions.await((_, on) -> Query.all(
                on,
                PostgresPrimary.only(PostgresSessionQuery.BUSY_SESSIONS),
                List.of(),
                row -> Map.entry(row.getString(1), row.getString(2))));
        return rows.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    @Override
    public List<SilentTransaction> silentTransactions(Duration atLeast) {
        return session.questions.await((_, on) -> Query.all(
                on,
                PostgresSessionQuery.SILENT_TRANSACTIONS,
                List.of(atLeast.toMillis()),
                row -> new SilentTransaction(
                        row.getInt(1),
                        row.getString(2),
                        row.getString(3),
                        Duration.ofMillis(row.getLong(4)),
                        row.getBoolean(5))));
    }

    @Override
    public void reconnectUrgently(boolean isUrgent) {
        session.reconnectUrgently(isUrgent);
    }

    @Override
    public SessionQuestion.Answer askAboutSession(SessionQuestion question) {
        return session.questions.await((_, on) -> session.servers.answer(question, new Asker(on)::ask));
    }

    @Override
    public Optional<String> jdbcUrl() {
        return session.jdbcUrl();
    }

    /** The schema of a ledger is left out, because advisory locks exclude each other across schemas. */
    @Override
    public Optional<LockScope> scope() {
        return Optional.of(new LockScope("postgres", namespace, session.storeIdentity()));
    }
}
