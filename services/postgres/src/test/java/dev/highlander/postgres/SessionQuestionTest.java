package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.internal.shared.SessionQuestion;
import dev.highlander.internal.shared.SessionQuestion.Answer;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.internal.connection.BackendPid;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/** Both lock services on Postgres can judge and end the session of a waiting call. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class SessionQuestionTest {
    private static final SessionQuestion OF_OLD_CALL =
            new SessionQuestion(SessionQuestion.NO_PID, Duration.ofDays(1), false);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_session_is_judged_and_ended_only_if_it_is_older_than_the_call(boolean inTables) throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        try (Locks locks = connect(server.url(database), inTables);
                Connection work = server.connect(database)) {
            int pid = BackendPid.of(work);
            assertThat(ask(locks, new SessionQuestion(pid, Duration.ofDays(1), true)))
                    .isEqualTo(Answer.UNKNOWN);
            awaitAnswer(locks, new SessionQuestion(pid, Duration.ZERO, false), Answer.SILENT);

            FutureTask<?> statement =
                    new FutureTask<>(() -> work.createStatement().execute("select pg_sleep(600)"));
            new Thread(statement).start();
            awaitAnswer(locks, new SessionQuestion(pid, Duration.ZERO, false), Answer.WORKS);

            awaitAnswer(locks, new SessionQuestion(pid, Duration.ZERO, true), Answer.GONE);
            assertThat(statement).failsWithin(Nodes.TIMEOUT);
        }
    }

    @Test
    void a_statement_that_waits_for_its_client_does_not_work() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        try (Locks locks = connect(server.url(database), false);
                Connection work = server.connect(database)) {
            work.createStatement().execute("create table orders (id int)");

            CopyIn copy = work.unwrap(PGConnection.class).getCopyAPI().copyIn("copy orders from stdin");

            awaitAnswer(locks, new SessionQuestion(BackendPid.of(work), Duration.ZERO, false), Answer.SILENT);
            assertThat(copy.endCopy()).isZero();
        }
    }

    @Test
    void behind_a_pooler_no_number_is_trusted(@TempDir Path directory) throws Exception {
        assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        try (PgBouncer pooler = PgBouncer.start(
                        server, "transaction", directory, Map.of("ignore_startup_parameters", "extra_float_digits"));
                Locks locks = connect(server.url(database).replace(":" + server.port(), ":" + pooler.port()), true);
                Connection other = server.connect(database)) {
            assertThat(ask(locks, new SessionQuestion(BackendPid.of(other), Duration.ZERO, true)))
                    .isEqualTo(Answer.UNKNOWN);
            assertThat(other.isValid(0)).isTrue();
        }
    }

    @Test
    void a_restart_ends_the_wait_of_earlier_calls_even_without_a_number() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Locks advisory = connect(server.url(), false);
                Locks tables = connect(server.url(server.newDatabase()), true);
                Locks portable = JdbcLocks.builder()
                        .url(server.url(server.newDatabase()))
                        .portable()
                        .connect()) {
            assertThat(List.of(advisory, tables, portable))
                    .allMatch(locks -> ask(locks, OF_OLD_CALL) == Answer.UNKNOWN);

            server.restart(Shutdown.FAST);

            for (Locks locks : List.of(advisory, tables)) {
                awaitAnswer(locks, OF_OLD_CALL, Answer.GONE);
                assertThat(ask(locks, new SessionQuestion(SessionQuestion.NO_PID, Duration.ZERO, false)))
                        .isEqualTo(Answer.UNKNOWN);
            }
            assertThat(ask(portable, OF_OLD_CALL)).isEqualTo(Answer.UNKNOWN);
        }
    }

    @Test
    void a_node_that_may_not_read_the_start_time_connects() throws Exception {
        try (OwnDatabase database = new OwnDatabase()) {
            database.execute("revoke execute on function pg_postmaster_start_time() from public");
            try (Locks locks = connect(database.url().jdbcUrl() + "?password=x&user=" + database.role, false)) {
                assertThat(ask(locks, OF_OLD_CALL)).isEqualTo(Answer.UNKNOWN);
            }
        }
    }

    static Locks connect(String url, boolean inTables) {
        return inTables
                ? JdbcLocks.builder().url(url).lease(Nodes.LEASE).connect()
                : PostgresLocks.builder().url(url).lease(Nodes.LEASE).connect();
    }

    private static Answer ask(Locks locks, SessionQuestion question) {
        ReservationShelf shelf = ReservationShelf.of(locks).orElseThrow();
        return await().atMost(Nodes.TIMEOUT)
                .ignoreException(LocksUnavailableException.class)
                .until(() -> shelf.askAboutSession(question), any -> true);
    }

    static void awaitAnswer(Locks locks, SessionQuestion question, Answer expected) {
        await().atMost(Nodes.TIMEOUT).until(() -> ask(locks, question) == expected);
    }
}
