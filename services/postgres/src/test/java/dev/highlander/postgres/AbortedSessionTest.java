package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.jdbc.internal.loan.HandlerScope;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Locks;
import dev.highlander.postgres.internal.session.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Work is aborted in a network cut, after which only new connections pass. So the server never hears of the abort. The fence is off, because
 * it would end these sessions too, by their marks instead of their numbers.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class AbortedSessionTest {
    enum Work {
        JOB_WITH_TIME_LIMIT,
        LOOP,
        LOOP_BETWEEN_STATEMENTS,
        /** The thread of a listener or poller. */
        HANDLER
    }

    private final HikariDataSource pool = new HikariDataSource();
    private final CompletableFuture<Boolean> aborted = new CompletableFuture<>();
    private final CompletableFuture<Boolean> livesAtNextStart = new CompletableFuture<>();
    private OwnDatabase database;
    private SilentProxy way;
    private String url;
    private volatile int pid;

    @BeforeEach
    void open() throws Exception {
        database = new OwnDatabase();
        way = new SilentProxy(database.nodes.server.port());
        url = database.nodes.server.url(database.name).replace(":" + database.nodes.server.port(), ":" + way.port());
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
    }

    @AfterEach
    void close() throws Exception {
        way.close();
        pool.close();
        database.close();
    }

    @ParameterizedTest(name = "{0}, in tables: {1}")
    @CsvSource({
        "JOB_WITH_TIME_LIMIT, false",
        "LOOP, false",
        "LOOP, true",
        "LOOP_BETWEEN_STATEMENTS, false",
        "HANDLER, false"
    })
    void the_session_is_gone_before_the_work_begins_again(Work work, boolean inTables) throws Exception {
        assertThat(sessionLivesAtNextStart(work, inTables)).isFalse();
    }

    @Test
    void a_node_whose_role_may_not_end_the_session_uses_the_pool() throws Exception {
        url = url.replaceFirst("\\?.*", "?password=x&user=" + database.role);

        assertThat(sessionLivesAtNextStart(Work.LOOP, false)).isFalse();
    }

    /** The other URL could lead to another server, and then the number would be a stranger's. */
    @Test
    void a_session_behind_another_url_is_left_alone() throws Exception {
        pool.setJdbcUrl(url.replace("127.0.0.1", "localhost"));

        assertThat(sessionLivesAtNextStart(Work.LOOP, false)).isTrue();
    }

    private boolean sessionLivesAtNextStart(Work work, boolean inTables) throws Exception {
        try (Locks locks = SessionQuestionTest.connect(url, inTables)) {
            Singleton singleton = start(Highlander.with(locks).whenStuck(WhenStuck.REPORT), work);
            try (singleton) {
                assertThat(aborted).succeedsWithin(Nodes.TIMEOUT);
                way.admitNew();
                assertThat(livesAtNextStart).succeedsWithin(Nodes.TIMEOUT);
                return livesAtNextStart.join();
            }
        }
    }

    private Singleton start(Highlander node, Work work) {
        if (work == Work.JOB_WITH_TIME_LIMIT) {
            JobSpec job = JobSpec.of("bills", Schedule.fixedDelay(Duration.ofSeconds(1)), run -> work(work));
            return node.start(node.jobs("bills", job.timeLimit(Duration.ofSeconds(6))));
        }
        return node.run("bills", term -> {
            if (work == Work.HANDLER) {
                handleUntilStop(term, () -> work(work));
            } else {
                work(work);
                new CountDownLatch(1).await();
            }
        });
    }

    private boolean work(Work work) throws SQLException {
        if (pid != 0) {
            return livesAtNextStart.complete(!database.ask("select pid from pg_stat_activity where pid = " + pid)
                    .isEmpty());
        }
        try (Connection connection = TermDataSource.unfenced(pool).getConnection()) {
            connection.setAutoCommit(false);
            connection.createStatement().execute("create table orders (id int)");
            pid = Integer.parseInt(Query.one(connection, "select pg_backend_pid()"));
            way.fallSilent();
            if (work == Work.LOOP_BETWEEN_STATEMENTS) {
                awaitCut(connection);
            }
            connection.commit();
            return false;
        } catch (SQLException e) {
            return aborted.complete(true);
        }
    }

    /** Ignores the interrupt, so that no rollback is waiting when the connection is cut. */
    private static void awaitCut(Connection connection) {
        CompletableFuture.runAsync(
                        () -> await().atMost(Nodes.TIMEOUT).until(connection::isClosed),
                        task -> new Thread(task).start())
                .join();
    }

    /** Does what Spring's cut-off does. */
    private static void handleUntilStop(Term term, Callable<?> handler) throws Exception {
        AtomicBoolean isCutOff = new AtomicBoolean();
        CompletableFuture<HandlerScope> scope = new CompletableFuture<>();
        FutureTask<?> handling = new FutureTask<>(() -> {
            scope.complete(HandlerScope.bind(term, isCutOff::get));
            return handler.call();
        });
        new Thread(handling).start();
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException stop) {
            isCutOff.set(true);
            scope.join().cutOff();
            handling.get();
        }
    }
}
