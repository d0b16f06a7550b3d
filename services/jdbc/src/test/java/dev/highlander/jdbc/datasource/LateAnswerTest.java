package dev.highlander.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.database.Moment;
import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SessionQuestion.Answer;
import dev.highlander.jdbc.Wire;
import dev.highlander.jdbc.internal.connection.BackendPid;
import dev.highlander.jdbc.internal.connection.SessionAsker;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A run's transaction ends in a call that does not reach Postgres, although its node has reconnected. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class LateAnswerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final PostgresServer server = PostgresServer.shared(18);
    private final Wire wire = new Wire(server.port());
    private final HikariDataSource pool = new HikariDataSource();
    private final CompletableFuture<Answer> afterTheTest = new CompletableFuture<>();
    private final CompletableFuture<String> outcome = new CompletableFuture<>();
    private String url = server.url(wire.port());
    private volatile OutlastingRun run;
    private volatile int pid;

    @AfterEach
    void close() {
        afterTheTest.complete(Answer.UNKNOWN);
        run.closeNode();
        wire.close();
        pool.close();
    }

    @Test
    void the_call_fails_even_if_the_end_of_its_session_hangs() throws Exception {
        assertThat(outcomeOfCommit(
                        question -> question instanceof SessionQuestion.End ? afterTheTest.join() : Answer.SILENT))
                .isEqualTo("08003");
    }

    @Test
    void a_lost_key_ends_the_call_while_a_question_hangs() throws Exception {
        assertThat(outcomeOfCommit(question -> {
                    run.loseKey();
                    return afterTheTest.join();
                }))
                .isEqualTo("08003");
    }

    /** The first reply begins a wait of about 5 s, which ends before the last question, because these come a second apart. */
    @Test
    void no_wait_ends_while_the_node_is_disconnected() throws Exception {
        AtomicInteger questions = new AtomicInteger();

        assertThat(outcomeOfCommit(question -> {
                    int number = questions.incrementAndGet();
                    if (number == 1) {
                        return Answer.SILENT;
                    } else if (number == 9) {
                        wire.heal();
                    }
                    throw new IllegalStateException("disconnected");
                }))
                .isEqualTo("ok");
    }

    @Test
    void a_call_that_is_aborted_in_a_second_outage_loses_its_session_at_the_reconnect() throws Exception {
        AtomicInteger failures = new AtomicInteger();
        outcomeOfCommit(question -> {
            run.loseKey();
            if (!outcome.isDone() || failures.incrementAndGet() < 3) {
                throw new IllegalStateException("disconnected");
            }
            return askServer(question);
        });

        awaitEndOfSession();
    }

    @Test
    void a_connection_whose_answer_arrives_during_the_end_of_its_session_is_not_lent_again() throws Exception {
        outcomeOfCommit(question -> {
            if (question instanceof SessionQuestion.End) {
                wire.heal();
                return afterTheTest.join();
            }
            return Answer.SILENT;
        });

        try (Connection next = pool.getConnection()) {
            assertThat(BackendPid.of(next)).isNotEqualTo(pid);
        }
    }

    @Test
    void a_close_that_waits_for_its_rollback_loses_its_session_too() throws Exception {
        assertThat(outcomeOf(connection -> connection, this::askServer)).isEqualTo("08003");

        awaitEndOfSession();
    }

    @Test
    void a_call_that_fails_by_its_socket_timeout_loses_its_session_too() throws Exception {
        url += "&socketTimeout=4&sslmode=disable";

        assertThat(outcomeOfCommit(this::askServer)).isEqualTo("08006");

        awaitEndOfSession();
    }

    @Test
    void a_batch_that_fails_by_its_socket_timeout_loses_its_session_although_its_last_statement_began_late()
            throws Exception {
        url += "&socketTimeout=6&sslmode=disable";

        assertThat(outcomeOf(connection -> () -> executeEndlessBatch(connection), this::askServer))
                .isEqualTo("08006");

        awaitEndOfSession();
    }

    /** The server does not notice that the client has left, as long as it works on the second statement. */
    private void executeEndlessBatch(Connection connection) throws SQLException {
        wire.heal();
        Statement batch = connection.createStatement();
        batch.addBatch("do 'begin perform pg_sleep(2); end'");
        batch.addBatch("do 'begin perform pg_sleep(600); end'");
        batch.executeBatch();
    }

    @Test
    void no_session_is_named_if_the_url_may_lead_to_a_standby() throws Exception {
        url = url.replaceFirst("//([^/]*)", "//$1,$1") + "&targetServerType=preferSecondary";
        CompletableFuture<Integer> named = new CompletableFuture<>();

        outcomeOfCommit(question -> {
            named.complete(question.pid());
            return Answer.GONE;
        });

        assertThat(named).isCompletedWithValue(SessionQuestion.NO_PID);
    }

    private void awaitEndOfSession() {
        await().atMost(TIMEOUT).until(() -> askServer(new SessionQuestion.State(pid, Moment.now())) == Answer.GONE);
    }

    private String outcomeOfCommit(Function<SessionQuestion, Answer> locks) throws Exception {
        return outcomeOf(connection -> connection::commit, locks);
    }

    private String outcomeOf(Function<Connection, AutoCloseable> ending, Function<SessionQuestion, Answer> locks)
            throws Exception {
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
        run = new OutlastingRun(pool.getJdbcUrl(), locks);
        return run.execute(() -> {
            try (Connection connection = TermDataSource.of(pool).getConnection()) {
                connection.setAutoCommit(false);
                pid = Integer.parseInt(valueOf(connection, "select pg_backend_pid()"));
                wire.silence();
                new Thread(() -> call(ending.apply(connection))).start();
                await().atMost(TIMEOUT).until(() -> {
                    run.reconnect(); // repeated, because only a call that has begun is watched
                    return outcome.isDone();
                });
                return outcome.join();
            }
        });
    }

    private void call(AutoCloseable ending) {
        try {
            ending.close();
            outcome.complete("ok");
        } catch (Exception e) {
            outcome.complete(e instanceof SQLException failure ? failure.getSQLState() : e.toString());
        }
    }

    private Answer askServer(SessionQuestion question) {
        try (Connection direct = server.connect("postgres")) {
            return question.askPostgres(new SessionAsker(direct));
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private static String valueOf(Connection connection, String query) throws SQLException {
        try (ResultSet row = connection.createStatement().executeQuery(query)) {
            assertThat(row.next()).isTrue();
            return row.getString(1);
        }
    }
}
