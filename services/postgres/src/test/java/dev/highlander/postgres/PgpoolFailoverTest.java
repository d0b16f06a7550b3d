package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.Pgpool;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.database.Moment;
import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SessionQuestion.Answer;
import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.jdbc.internal.connection.BackendPid;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With its defaults, Pgpool-II detaches the primary for all its clients if a session is ended in a way that it does not recognize. */
@Tag("drills")
@EnabledIf(value = "dev.highlander.embedded.Pgpool#isInstalled", disabledReason = "There is no pgpool on the PATH.")
final class PgpoolFailoverTest {
    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private Pgpool pgpool;

    @BeforeEach
    void start(@TempDir Path directory) {
        pgpool = Pgpool.start(List.of(server), directory, Map.of("num_init_children", "6"));
    }

    @AfterEach
    void close() {
        pgpool.close();
    }

    @Test
    void a_node_ends_its_former_session_without_a_failover() throws Exception {
        try (SilentProxy proxy = new SilentProxy(pgpool.port());
                PostgresLocks locks = PostgresLocks.builder()
                        .url(pgpool.url(database).replace(":" + pgpool.port(), ":" + proxy.port()))
                        .lease(Nodes.LEASE)
                        .connect()) {
            Claims holder = new Claims(locks, Key.of("relay"));
            Hold hold = holder.awaitStartable();
            long before = hold.deadBy();

            proxy.dropClients();

            assertNoFailover();
            await().atMost(Nodes.TIMEOUT).until(() -> hold.deadBy() > before && !hold.isInterrupted());
            holder.end();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, ''", "true, &preferQueryMode=extended"})
    void a_node_ends_the_session_of_a_call_without_a_failover(boolean inTables, String options) throws Exception {
        try (Locks locks = SessionQuestionTest.connect(pgpool.url(database) + options, inTables);
                Connection work = DriverManager.getConnection(pgpool.url(database))) {
            SessionQuestionTest.awaitEnd(locks, BackendPid.of(work));

            assertNoFailover();
        }
    }

    /** With a replica, Pgpool tells some clients the number of their session there, which the primary does not know. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_missing_number_does_not_prove_that_a_session_is_gone(boolean inTables) throws Exception {
        try (Locks locks = SessionQuestionTest.connect(pgpool.url(database), inTables)) {
            assertThat(SessionQuestionTest.ask(locks, new SessionQuestion.State(Integer.MAX_VALUE, Moment.now())))
                    .isEqualTo(Answer.UNKNOWN);
        }
    }

    @Test
    void a_session_that_pgpool_has_given_to_a_stranger_survives() throws Exception {
        try (Locks locks = SessionQuestionTest.connect(pgpool.url(database), false)) {
            SessionQuestionTest.ask(locks, new SessionQuestion.State(SessionQuestion.NO_PID, Moment.now()));
            Connection work = DriverManager.getConnection(pgpool.url(database));
            int pid = BackendPid.of(work);
            SessionQuestion end = SessionQuestionTest.end(pid);
            work.close();

            try (Connection stranger = await().atMost(Nodes.TIMEOUT).until(() -> connectTo(pid), Objects::nonNull)) {
                stranger.setAutoCommit(false);
                stranger.createStatement().execute("create table orders (id int)");

                assertThat(SessionQuestionTest.ask(locks, end)).isEqualTo(Answer.UNKNOWN);
                stranger.commit();
            }
        }
    }

    /** Returns null if Pgpool has chosen another session. */
    private Connection connectTo(int pid) throws SQLException {
        Connection connection = DriverManager.getConnection(pgpool.url(database));
        if (BackendPid.of(connection) == pid) {
            return connection;
        }
        connection.close();
        return null;
    }

    /** The operator's session sends simple queries, as {@code psql} does. */
    @Test
    void the_advice_about_a_silent_transaction_starts_no_failover() throws Exception {
        try (Locks locks = SessionQuestionTest.connect(pgpool.url(database), false);
                Connection work = DriverManager.getConnection(pgpool.url(database));
                Connection operator = DriverManager.getConnection(pgpool.url(database) + "&preferQueryMode=simple")) {
            work.setAutoCommit(false);
            work.createStatement().execute("create table orders (id int)");
            ReservationShelf shelf = ReservationShelf.of(locks).orElseThrow();
            List<SilentTransaction> found = await().atMost(Nodes.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> shelf.silentTransactions(Duration.ZERO), all -> !all.isEmpty());

            operator.createStatement().execute(found.get(0).terminationSql());

            assertNoFailover();
        }
    }

    /** Waits until Pgpool has noticed the end of the session, and has drawn its conclusion. */
    private void assertNoFailover() throws IOException {
        await().atMost(Nodes.TIMEOUT)
                .until(() -> Files.readString(pgpool.logFile())
                        .matches("(?s).*(pg_terminate_backend was called|degenerat).*"));
        assertThat(pgpool.acceptsConnections()).isTrue();
        assertThat(pgpool.logFile()).content().doesNotContain("degenerat");
    }
}
