package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Locks;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A reserved run keeps its key, so no loss ends its wait for a server that has gone silent. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class GoneServerTest {
    private static final String BLOCKS = "select pg_advisory_xact_lock(1)";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_reconnect_aborts_only_the_calls_whose_session_at_the_url_of_the_locks_is_gone(boolean inTables)
            throws Exception {
        String database = PostgresServer.shared(18).newDatabase();
        String direct = PostgresServer.shared(18).url(database);
        CompletableFuture<String> aborted = new CompletableFuture<>();
        CompletableFuture<String> next = new CompletableFuture<>();
        CompletableFuture<String> elsewhere = new CompletableFuture<>();
        CompletableFuture<Boolean> idleIsClosed = new CompletableFuture<>();
        try (Nodes nodes = new Nodes();
                HikariDataSource pool = new HikariDataSource();
                SilentProxy way = new SilentProxy(nodes.server.port());
                Connection blocker = nodes.server.connect(database)) {
            blocker.setAutoCommit(false);
            blocker.createStatement().execute(BLOCKS);
            String url = direct.replace(":" + nodes.server.port(), ":" + way.port());
            pool.setJdbcUrl(url + "&ApplicationName=" + database);
            pool.setMaximumPoolSize(1);
            Locks locks = inTables
                    ? JdbcLocks.builder().url(url).lease(Nodes.LEASE).connect()
                    : nodes.builder("holder").url(url).connect();
            Highlander node = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
            JobSpec same = JobSpec.of("same", Schedule.oncePerTerm(), run -> {
                try (Connection idle = guarded(url).getConnection()) {
                    aborted.complete(stateOf(TermDataSource.of(pool), BLOCKS));
                    next.complete(stateOf(TermDataSource.of(pool), "select 1"));
                    idleIsClosed.complete(idle.isClosed());
                }
            });
            JobSpec other = JobSpec.of(
                    "other", Schedule.oncePerTerm(), run -> elsewhere.complete(stateOf(guarded(direct), BLOCKS)));
            try (locks;
                    OpenSingleton jobs = (OpenSingleton) node.start(node.jobs("export", same, other))) {
                eventually(() -> nodes.ask("select count(*) from pg_stat_activity where datname = '" + database
                                + "' and query = '" + BLOCKS + "' and state = 'active'")
                        .equals("2"));
                eventually(() -> jobs.view().reservation().kind() == Kind.RESERVED);

                way.fallSilent();
                eventually(() -> jobs.view().reservation().kind() == Kind.WITHOUT_LOCK);
                assertThat(aborted).isNotDone();
                nodes.execute("select pg_terminate_backend(pid) from pg_stat_activity where application_name = '"
                        + database + "'");
                way.admitNew();

                assertThat(aborted).succeedsWithin(Nodes.TIMEOUT).isEqualTo("08003");
                assertThat(next).succeedsWithin(Nodes.TIMEOUT).isEqualTo("ok");
                assertThat(idleIsClosed).succeedsWithin(Nodes.TIMEOUT).isEqualTo(false);
                blocker.rollback();
                assertThat(elsewhere).succeedsWithin(Nodes.TIMEOUT).isEqualTo("ok");
            }
        }
    }

    /** With the role of the locks, the pool is full. Another role's sessions are hidden from the locks, so the pool has to ask. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void a_working_statement_goes_on_while_a_lost_commit_fails_after_its_session_has_ended(
            boolean inTables, boolean hasOtherRole) throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        CompletableFuture<Boolean> isSilent = new CompletableFuture<>();
        CompletableFuture<String> working = new CompletableFuture<>();
        CompletableFuture<String> retry = new CompletableFuture<>();
        try (OwnDatabase database = new OwnDatabase();
                HikariDataSource pool = new HikariDataSource();
                SilentProxy way = new SilentProxy(server.port())) {
            database.execute("grant create on schema public to " + database.role
                    + "; create table orders (); select pg_advisory_lock(1)");
            String direct = server.url(database.name);
            String url = direct.replace(":" + server.port(), ":" + way.port());
            pool.setJdbcUrl(url);
            pool.setMinimumIdle(0);
            pool.setMaximumPoolSize(hasOtherRole ? 3 : 2);
            JobSpec report = JobSpec.of(
                    "report",
                    Schedule.oncePerTerm(),
                    run -> working.complete(stateOf(TermDataSource.of(pool), BLOCKS)));
            JobSpec billing = JobSpec.of("billing", Schedule.oncePerTerm(), run -> {
                try (Connection connection = TermDataSource.of(pool).getConnection()) {
                    connection.setAutoCommit(false);
                    connection.createStatement().execute("lock orders");
                    connection.createStatement().execute("select 'locked'");
                    isSilent.join();
                    connection.commit();
                } catch (SQLException e) {
                    retry.complete(e.getSQLState() + " " + stateOf(guarded(direct), "begin; lock orders nowait"));
                }
            });
            Locks locks = SessionQuestionTest.connect(
                    hasOtherRole ? url.split("\\?", 2)[0] + "?password=x&user=" + database.role : url, inTables);
            Highlander node = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
            try (locks;
                    OpenSingleton jobs = (OpenSingleton) node.start(node.jobs("books", report, billing))) {
                eventually(() -> database.ask("select query from pg_stat_activity where datname = current_database()")
                        .containsAll(List.of(BLOCKS, "select 'locked'")));
                eventually(() -> jobs.view().reservation().kind() == Kind.RESERVED);

                way.fallSilent();
                isSilent.complete(true);
                eventually(() -> jobs.view().reservation().kind() == Kind.WITHOUT_LOCK);
                way.heal();

                assertThat(retry).succeedsWithin(Nodes.TIMEOUT).isEqualTo("08003 ok");
                await().atMost(Nodes.TIMEOUT).during(Duration.ofSeconds(4)).until(() -> !working.isDone());
                database.execute("select pg_advisory_unlock(1)");
                assertThat(working).succeedsWithin(Nodes.TIMEOUT).isEqualTo("ok");
            }
        }
    }

    @Test
    void a_time_limit_aborts_a_statement_that_its_cancel_does_not_reach() throws Exception {
        CompletableFuture<String> state = new CompletableFuture<>();
        try (Nodes nodes = new Nodes();
                SilentProxy way = new SilentProxy(nodes.server.port());
                Connection plain = guarded(nodes.server.url(way.port())).getConnection()) {
            way.fallSilent();
            Highlander node = Highlander.with(nodes.open("limited")).whenStuck(WhenStuck.REPORT);
            JobSpec job = JobSpec.of("limited", Schedule.oncePerTerm(), run -> {
                try {
                    TermDataSource.tie(plain).createStatement().execute("select 1");
                } catch (SQLException e) {
                    state.complete(e.getSQLState());
                }
            });
            try (Singleton jobs = node.start(node.jobs("limited", job.timeLimit(Duration.ofSeconds(5))))) {
                assertThat(state).succeedsWithin(Nodes.TIMEOUT).isEqualTo("08003");
                assertThat(jobs.term().orElseThrow().isHeld()).isTrue();
            }
        }
    }

    private static DataSource guarded(String url) {
        PGSimpleDataSource driver = new PGSimpleDataSource();
        driver.setUrl(url);
        return TermDataSource.of(driver);
    }

    private static String stateOf(DataSource database, String statement) {
        try (Connection connection = database.getConnection()) {
            connection.createStatement().execute(statement);
            return "ok";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Nodes.TIMEOUT).until(condition);
    }
}
