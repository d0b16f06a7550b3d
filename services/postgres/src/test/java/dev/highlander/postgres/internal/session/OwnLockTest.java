package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.postgres.Nodes;
import dev.highlander.postgres.internal.protocol.LockId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Rule 4 on real servers: a statement says something of a lock only if its session holds the lock, and keeps it held. */
@Tag("thorough")
final class OwnLockTest {
    private static final LockId NUMBER = LockId.of(-5_000_000_000L);
    private static final LockId PAIR = new LockId(-3, 4, true);
    private static final String TRY = "select pg_try_advisory_lock(-5000000000) and pg_try_advisory_lock(-3, 4)";
    private static final String UNLOCK = "select pg_advisory_unlock(-5000000000) and pg_advisory_unlock(-3, 4)";

    /** The common pool may have a single thread, and both other sessions block theirs. */
    private static final Executor THREADS = work -> new Thread(work).start();

    private final List<Connection> connections = new ArrayList<>();

    private Connection connect(int major) throws SQLException {
        Connection made = PostgresServer.shared(major).connect("postgres");
        connections.add(made);
        return made;
    }

    @AfterEach
    void close() throws SQLException {
        for (Connection each : connections) {
            each.close();
        }
    }

    /** How many of both locks a statement accepts that obeys the rule. */
    private static int accepted(Connection session) throws SQLException {
        try (PreparedStatement statement = session.prepareStatement("select k.i from " + Sql.LOCKS + Sql.HELD)) {
            int rows = 0;
            try (ResultSet result = Query.set(statement, List.of(NUMBER, PAIR)).executeQuery()) {
                while (result.next()) {
                    rows++;
                }
            }
            return rows;
        }
    }

    private static boolean ask(Connection session, String sql) throws SQLException {
        try (ResultSet row = session.createStatement().executeQuery(sql)) {
            row.next();
            return row.getBoolean(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {14, 18})
    void accepts_only_what_this_session_holds_and_changes_nothing(int major) throws SQLException {
        Connection one = connect(major);
        Connection another = connect(major);

        assertThat(accepted(one)).as("free locks").isZero();
        assertThat(ask(another, TRY)).as("they are still free").isTrue();
        assertThat(accepted(one)).as("another session's").isZero();
        assertThat(accepted(another)).as("its own").isEqualTo(2);
        assertThat(ask(one, TRY)).as("they are still held").isFalse();
        assertThat(ask(another, UNLOCK)).isTrue();
        assertThat(ask(one, TRY)).as("they were held once").isTrue();
        assertThat(ask(one, UNLOCK)).isTrue();
    }

    /** Rule 3: the lock is free only when the messages are queued, so they come before the mark of whoever gets it. */
    @ParameterizedTest
    @ValueSource(ints = {14, 18})
    void whoever_gets_what_was_given_back_hears_first_that_it_is_clean(int major) throws Exception {
        List<Connection> sessions = List.of(connect(major), connect(major));
        for (Connection each : sessions) {
            each.createStatement().execute("listen clean_and_free");
        }
        takeOver(sessions.get(0), 0);
        for (int turn = 1; turn <= 500; turn++) {
            int mark = turn;
            Connection next = sessions.get(turn % 2);
            CompletableFuture<List<String>> heard = new CompletableFuture<>();
            THREADS.execute(() -> heard.completeAsync(() -> takeOver(next, mark), Runnable::run));
            try (PreparedStatement clean = sessions.get(1 - turn % 2).prepareStatement(Sql.CLEAN)) {
                Query.set(clean, "clean_and_free", "clean_and_free", List.of(NUMBER), "{" + turn + "}")
                        .execute();
            }
            String key = NUMBER.wire();
            assertThat(heard.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .containsSubsequence("clean " + key + " " + turn, "free " + key, "mark " + turn);
        }
        // The server ends a closed session a little later, and the next test wants the lock at once.
        sessions.get(0).createStatement().execute("select pg_advisory_unlock_all()");
    }

    @ParameterizedTest
    @ValueSource(ints = {14, 18})
    void a_try_takes_no_lock_beyond_its_limit(int major) throws SQLException {
        Connection session = connect(major);
        List<LockId> free = List.of(new LockId(-77, 1, true), new LockId(-77, 2, true), new LockId(-77, 3, true));
        String own = "select objid from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()";

        List<Integer> reported = Query.all(session, Sql.TRY, List.of(free, "limited", "1", 2L), row -> row.getInt(1));

        assertThat(reported).containsExactly(1, 2);
        assertThat(Query.all(session, own, List.of(), row -> row.getInt(1))).containsExactlyInAnyOrder(1, 2);
    }

    /** Tries until it has the lock. Returns the messages that came until then. */
    private static List<String> takeOver(Connection session, int mark) {
        try (PreparedStatement attempt = session.prepareStatement(Sql.TRY)) {
            Query.set(attempt, List.of(NUMBER), "clean_and_free", Integer.toString(mark), 1L);
            boolean got = false;
            while (!got) {
                try (ResultSet row = attempt.executeQuery()) {
                    row.next();
                    got = row.getBoolean(2);
                }
            }
            return SessionConnection.convert(session.unwrap(PGConnection.class).getNotifications()).stream()
                    .map(SessionConnection.Notification::payload)
                    .toList();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {14, 18})
    void never_lets_go_even_if_others_wait_and_try(int major) throws Exception {
        Connection holder = connect(major);
        Connection waits = connect(major);
        Connection tries = connect(major);
        assertThat(ask(holder, TRY)).isTrue();
        CompletableFuture<Boolean> waiter = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return ask(waits, "select pg_advisory_lock(-5000000000) is not null");
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                },
                THREADS);
        String queued = "select exists (select from pg_locks where locktype = 'advisory' and not granted)";
        await().atMost(Nodes.TIMEOUT).until(() -> ask(holder, queued));
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Boolean> gotIt = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        boolean got = false;
                        while (!over.get()) {
                            got |= ask(tries, "select pg_try_advisory_lock(-3, 4)");
                        }
                        return got;
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                },
                THREADS);

        for (int i = 0; i < 500; i++) {
            assertThat(accepted(holder)).isEqualTo(2);
        }

        over.set(true);
        assertThat(gotIt.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isFalse();
        assertThat(waiter).isNotDone();
        assertThat(ask(holder, UNLOCK)).isTrue();
        assertThat(waiter.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(ask(waits, "select pg_advisory_unlock(-5000000000)")).isTrue();
    }
}
