package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import dev.highlander.internal.database.Moment;
import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SessionQuestion.Answer;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.BackendPid;
import dev.highlander.jdbc.internal.connection.SessionAsker;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.postgres.internal.session.Query;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.FutureTask;
import java.util.function.LongFunction;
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
            new SessionQuestion.State(SessionQuestion.NO_PID, Moment.ago(Duration.ofDays(1)));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_session_is_judged_and_ended_only_if_it_is_older_than_the_call(boolean inTables) throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        try (Locks locks = connect(server.url(database), inTables);
                Connection work = server.connect(database)) {
            int pid = BackendPid.of(work);
            ask(locks, OF_OLD_CALL); // the node must know its server before the borrow
            assertThat(ask(
                            locks,
                            new SessionQuestion.End(
                                    pid,
                                    OptionalLong.empty(),
                                    Moment.ago(Duration.ofDays(1)),
                                    Moment.now(),
                                    Moment.now(),
                                    true)))
                    .isEqualTo(Answer.UNKNOWN);
            awaitAnswer(locks, new SessionQuestion.State(pid, Moment.now()), Answer.SILENT);

            Moment borrow = Moment.now();
            FutureTask<?> statement =
                    new FutureTask<>(() -> work.createStatement().execute("select pg_sleep(600)"));
            new Thread(statement).start();
            awaitAnswer(locks, new SessionQuestion.State(pid, Moment.now()), Answer.WORKS);

            awaitAnswer(
                    locks,
                    new SessionQuestion.End(pid, OptionalLong.empty(), Moment.now(), borrow, Moment.now(), true),
                    Answer.GONE);
            assertThat(statement).failsWithin(Nodes.TIMEOUT);
        }
    }

    /** After a switchover, the number of an aborted connection can be that of a stranger's idle session. */
    @Test
    void a_session_is_ended_only_if_it_has_the_link_of_the_connection() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        try (Locks locks = connect(server.url(database), false);
                Connection work = server.connect(database)) {
            ask(locks, OF_OLD_CALL);
            work.createStatement().execute("select pg_advisory_lock_shared(-7)");
            int pid = BackendPid.of(work);
            LongFunction<SessionQuestion> end = link ->
                    new SessionQuestion.End(pid, OptionalLong.of(link), Moment.now(), Moment.now(), Moment.now(), true);

            awaitAnswer(locks, end.apply(7), Answer.GONE);
            assertThat(work.isValid(60)).isTrue();
            awaitAnswer(locks, end.apply(-7), Answer.GONE);
            assertThat(work.isValid(60)).isFalse();
        }
    }

    /** After a switchover, a pool can keep a connection to the old server, whose number is a stranger's on the new one. */
    @ParameterizedTest
    @ValueSource(strings = {"select pg_sleep(600)", "begin", "begin; select pg_sleep(3); select pg_sleep(600)"})
    void a_session_survives_if_it_has_been_busy_since_before_the_borrow(String sql) throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        try (Connection stranger = server.connect("postgres");
                Connection node = server.connect("postgres")) {
            int pid = BackendPid.of(stranger);
            new Thread(new FutureTask<>(() -> stranger.createStatement().execute(sql))).start();
            String isOld = "select 1 from pg_stat_activity where xact_start < clock_timestamp() - interval '2 s'"
                    + " and query not like '%(3)' and pid = " + pid;
            await().atMost(Nodes.TIMEOUT).until(() -> Query.one(node, isOld) != null);

            assertThat(end(pid).askPostgres(new SessionAsker(node))).isEqualTo(Answer.UNKNOWN);

            assertThat(Query.one(node, "select pg_terminate_backend(" + pid + ")"))
                    .isEqualTo("t");
        }
    }

    /** Only in the extended protocol does the server show a parameter by its number, and a query among its cursors. */
    @Test
    void both_lock_services_send_a_simple_query_and_then_restore_the_mode() throws Exception {
        String query = "select query from pg_stat_activity where pid = pg_backend_pid() and ? = 'x'";
        try (Connection node = PostgresServer.shared(18).connect("postgres")) {
            assertThat(Query.canSendSimply(node)).isTrue();
            assertThat(Query.terminating(node, query, "x")).doesNotContain("$1");

            SessionAsker asker = new SessionAsker(node);
            assertThat(asker.sendsSimpleQueries()).isTrue();
            assertThat(asker.valueOf("select count(*) from pg_cursors")).isEqualTo("0");

            assertThat(Query.one(node, query, "x")).contains("$1");
            assertThat(Query.one(node, "select count(*) from pg_cursors")).isEqualTo("1");
        }
    }

    /** A network cut can hold the second query back, until Pgpool-II has given the session to a stranger. */
    @Test
    void a_session_survives_if_a_statement_has_begun_since_the_abort_however_late_the_question_arrives()
            throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        try (Connection stranger = server.connect("postgres");
                Connection node = server.connect("postgres")) {
            Answer answer = end(BackendPid.of(stranger)).askPostgres(new SessionQuestion.Asker<SQLException>() {
                @Override
                public int pid() {
                    return BackendPid.of(node);
                }

                @Override
                public boolean sendsSimpleQueries() {
                    return true;
                }

                @Override
                public boolean hasState(Exception failure, String state) {
                    return false;
                }

                @Override
                public String valueOf(String query) throws SQLException {
                    if (query.contains("pg_terminate_backend")) {
                        stranger.createStatement().execute("select 1");
                    }
                    return new SessionAsker(node).valueOf(query);
                }
            });

            assertThat(answer).isEqualTo(Answer.UNKNOWN);
            assertThat(stranger.isValid(0)).isTrue();
        }
    }

    @Test
    void without_simple_queries_only_the_session_of_a_watched_call_is_ended() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        try (Connection work = server.connect("postgres");
                Connection node = server.connect("postgres")) {
            SessionAsker asker = new SessionAsker(ofUnknownDriver(node));
            int pid = BackendPid.of(work);

            await().atMost(Nodes.TIMEOUT)
                    .until(() -> new SessionQuestion.State(pid, Moment.now()).askPostgres(asker) == Answer.SILENT);
            assertThat(end(pid).askPostgres(asker)).isEqualTo(Answer.UNKNOWN);

            SessionQuestion ofWatchedCall =
                    new SessionQuestion.End(pid, OptionalLong.empty(), Moment.now(), Moment.now(), Moment.now(), false);
            await().atMost(Nodes.TIMEOUT).until(() -> ofWatchedCall.askPostgres(asker) == Answer.GONE);
        }
    }

    /** The connection names its session, but has none of the members by which its mode is switched. */
    private static Connection ofUnknownDriver(Connection connection) {
        InvocationHandler plain = (self, method, arguments) -> method.invoke(connection, arguments);
        return proxy(
                Connection.class,
                (self, method, arguments) -> method.getName().equals("unwrap")
                        ? proxy(PGConnection.class, plain)
                        : plain.invoke(self, method, arguments));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(SessionQuestionTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void on_a_new_server_only_the_statement_of_the_call_is_awaited_and_no_session_is_ended(boolean inTables)
            throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                SilentProxy way = new SilentProxy(server.port());
                Locks locks = connect(server.url(way.port()), inTables)) {
            ask(locks, OF_OLD_CALL);
            way.fallSilent();
            server.restart(Shutdown.FAST);
            try (Connection work = server.connect("postgres");
                    Connection observer = server.connect("postgres")) {
                int pid = BackendPid.of(work);
                Moment borrow = Moment.now();
                new Thread(new FutureTask<>(() -> work.createStatement().execute("select pg_sleep(600)"))).start();
                await().atMost(Nodes.TIMEOUT)
                        .until(() -> startOfStatement(observer, pid).age().toSeconds() >= 4);
                Moment laterCall = Moment.now();
                way.admitNew();
                awaitAnswer(locks, OF_OLD_CALL, Answer.GONE);

                await().atMost(Duration.ofSeconds(20))
                        .until(() -> ask(locks, new SessionQuestion.State(pid, startOfStatement(observer, pid)))
                                == Answer.WORKS);
                assertThat(ask(locks, new SessionQuestion.State(pid, laterCall)))
                        .isEqualTo(Answer.GONE);

                assertThat(ask(
                                locks,
                                new SessionQuestion.End(
                                        pid, OptionalLong.empty(), laterCall, borrow, Moment.now(), false)))
                        .isEqualTo(Answer.GONE);
                assertThat(ask(
                                locks,
                                new SessionQuestion.End(
                                        pid, OptionalLong.empty(), Moment.now(), borrow, Moment.now(), false)))
                        .isEqualTo(Answer.UNKNOWN);
                awaitAnswer(locks, new SessionQuestion.State(pid, Moment.now()), Answer.WORKS);
                Abort.now(work);
            }
        }
    }

    private static Moment startOfStatement(Connection observer, int pid) throws SQLException {
        String millis = Query.one(
                observer,
                "select coalesce(max(extract(epoch from clock_timestamp() - query_start) * 1000), 0)::bigint"
                        + " from pg_stat_activity where state = 'active' and pid = " + pid);
        return Moment.ago(Duration.ofMillis(Long.parseLong(millis)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void without_pgpool_a_missing_number_proves_that_the_session_is_gone(boolean inTables) throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        try (Locks locks = connect(server.url(server.newDatabase()), inTables)) {
            SessionQuestion missing = new SessionQuestion.State(Integer.MAX_VALUE, Moment.now());

            assertThat(List.of(ask(locks, missing), ask(locks, missing))).containsOnly(Answer.GONE);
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

            awaitAnswer(locks, new SessionQuestion.State(BackendPid.of(work), Moment.now()), Answer.SILENT);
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
            ask(locks, OF_OLD_CALL);
            assertThat(ask(locks, end(BackendPid.of(other)))).isEqualTo(Answer.UNKNOWN);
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
                assertThat(ask(locks, new SessionQuestion.State(SessionQuestion.NO_PID, Moment.now())))
                        .isEqualTo(Answer.UNKNOWN);
            }
            assertThat(ask(portable, OF_OLD_CALL)).isEqualTo(Answer.UNKNOWN);
        }
    }

    @Test
    void a_node_that_may_not_read_the_start_time_connects_and_ends_no_session() throws Exception {
        try (OwnDatabase database = new OwnDatabase()) {
            database.execute("revoke execute on function pg_postmaster_start_time() from public");
            String url = database.url().jdbcUrl() + "?password=x&user=" + database.role;
            try (Connection work = DriverManager.getConnection(url);
                    Locks locks = connect(url, false)) {
                assertThat(ask(locks, OF_OLD_CALL)).isEqualTo(Answer.UNKNOWN);
                assertThat(ask(locks, end(BackendPid.of(work)))).isEqualTo(Answer.UNKNOWN);
            }
        }
    }

    /** For a connection that was borrowed, used and aborted just now. */
    static SessionQuestion end(int pid) {
        return new SessionQuestion.End(pid, OptionalLong.empty(), Moment.now(), Moment.now(), Moment.now(), true);
    }

    static Locks connect(String url, boolean inTables) {
        return inTables
                ? JdbcLocks.builder().url(url).lease(Nodes.LEASE).connect()
                : PostgresLocks.builder().url(url).lease(Nodes.LEASE).connect();
    }

    static Answer ask(Locks locks, SessionQuestion question) {
        ReservationShelf shelf = ReservationShelf.of(locks).orElseThrow();
        return await().atMost(Nodes.TIMEOUT)
                .ignoreException(LocksUnavailableException.class)
                .until(() -> shelf.askAboutSession(question), any -> true);
    }

    static void awaitEnd(Locks locks, int pid) {
        await().atMost(Nodes.TIMEOUT).until(() -> ask(locks, end(pid)) == Answer.GONE);
    }

    private static void awaitAnswer(Locks locks, SessionQuestion question, Answer expected) {
        await().atMost(Nodes.TIMEOUT).until(() -> ask(locks, question) == expected);
    }
}
