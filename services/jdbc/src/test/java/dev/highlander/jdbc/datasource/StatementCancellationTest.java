package dev.highlander.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.TermTask;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.FakeLocks.FakeHold;
import dev.highlander.time.Time;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PgConnection;

/** An abort only closes the socket. Unless the statement is cancelled too, Postgres goes on with it beside the next term. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class StatementCancellationTest {
    private static final Key KEY = Key.of("accounts");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final PostgresServer server = PostgresServer.shared(18);
    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.of(Duration.ofSeconds(30)));
    private final String name = UUID.randomUUID().toString();
    private final String sleep = "select pg_sleep(600) as \"" + name + "\"";
    private final CompletableFuture<SQLException> failure = new CompletableFuture<>();
    private Singleton singleton;
    private boolean isInTree;

    private enum End {
        LOST,
        LOST_IN_AN_ORDERLY_STOP,
        GRACE_IS_OVER,
        /** The lease is over before the node notices anything. */
        PROCESS_WAS_FROZEN
    }

    @AfterEach
    void close() throws SQLException {
        count("pg_terminate_backend(pid)");
        singleton.close();
        locks.close();
    }

    @ParameterizedTest
    @EnumSource
    void a_running_statement_is_cancelled(End end) throws Exception {
        FakeHold hold = start(term -> sleepIn(database(new PGSimpleDataSource()).getConnection()));

        switch (end) {
            case LOST -> hold.lose(Loss.DISCONNECTED);
            case LOST_IN_AN_ORDERLY_STOP -> {
                singleton.stepDown(Duration.ofMinutes(5));
                hold.lose(Loss.DISCONNECTED);
            }
            case GRACE_IS_OVER -> singleton.stepDown(Duration.ofMinutes(5));
            case PROCESS_WAS_FROZEN -> hold.deadBy(Time.system().nanos() - 1);
        }

        assertCancelled();
    }

    @Test
    void a_running_statement_is_cancelled_on_a_data_source_that_is_called_in_place() throws Exception {
        @SuppressWarnings("serial")
        DataSource subclass = database(new PGSimpleDataSource() {});
        start(term -> sleepIn(subclass.getConnection())).lose(Loss.DISCONNECTED);

        assertCancelled();
    }

    @Test
    void a_running_statement_is_cancelled_when_the_child_ends_and_leaves_it_to_another_thread() throws Exception {
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        start(term -> {
            Connection connection = database(new PGSimpleDataSource()).getConnection();
            new Thread(() -> sleepIn(connection)).start();
            mayEnd.join();
        });

        mayEnd.complete(true);

        assertCancelled();
    }

    @Test
    void a_loop_that_waits_in_copy_ends_with_its_grace() {
        FakeHold hold = start(term -> {
            try (Connection connection = database(new PGSimpleDataSource()).getConnection()) {
                ((PGConnection) connection).getCopyAPI().copyOut("copy (" + sleep + ") to stdout", new StringWriter());
            }
        });

        singleton.stepDown(Duration.ofMinutes(5));

        await().atMost(TIMEOUT).until(hold::isReleased);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_loop_that_waits_for_notifications_ends_with_its_grace(boolean isInTree) {
        this.isInTree = isInTree;
        FakeHold hold = start(term -> {
            try (Connection connection = database(new PGSimpleDataSource()).getConnection()) {
                PGConnection driver = connection.unwrap(PGConnection.class);
                Connection other = server.connect("postgres");
                new Thread(() -> sleepIn(other)).start(); // shows the test that the loop has got here
                driver.getNotifications(0);
            }
        });

        singleton.stepDown(Duration.ofMinutes(5));

        await().atMost(TIMEOUT).until(hold::isReleased);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_killed_service_keeps_a_connection_that_it_has_unwrapped(boolean isInTree) {
        this.isInTree = isInTree;
        CompletableFuture<Term> term = new CompletableFuture<>();
        CompletableFuture<PgConnection> driver = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        ChildSpec service = ChildSpec.service("accounts", () -> {
                    term.complete(Term.current().orElseThrow());
                    driver.complete(
                            database(new PGSimpleDataSource()).getConnection().unwrap(PgConnection.class));
                    return mayEnd::join;
                })
                .shutdown(Shutdown.grace(Duration.ofMillis(100)));
        grant(service);
        try {
            await().atMost(TIMEOUT).until(() -> singleton.state() == State.RUNNING);

            singleton.stepDown(Duration.ofMinutes(5));

            await().atMost(TIMEOUT).until(term.join()::isKilled);
            await().during(Duration.ofMillis(1500))
                    .atMost(TIMEOUT)
                    .failFast("the connection is aborted", driver.join()::isClosed)
                    .until(() -> !driver.join().isClosed());
        } finally {
            mayEnd.complete(true);
        }
    }

    private DataSource database(PGSimpleDataSource source) {
        source.setUrl(server.url());
        return TermDataSource.of(source);
    }

    private void sleepIn(Connection connection) {
        try (connection) {
            connection.createStatement().execute(sleep);
        } catch (SQLException e) {
            failure.complete(e);
        }
    }

    private FakeHold start(TermTask task) {
        ChildSpec child = ChildSpec.task("accounts", () -> {
            if (count("*") == 0 && !failure.isDone()) { // not again after a restart
                task.run(Term.current().orElseThrow());
            }
        });
        FakeHold hold = grant(child.shutdown(Shutdown.grace(Duration.ofSeconds(1))));
        await().atMost(TIMEOUT).until(() -> count("*") == 1);
        return hold;
    }

    private FakeHold grant(ChildSpec child) {
        Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
        singleton = highlander.start(KEY, isInTree ? ChildSpec.tree("tree", Supervisor.oneForOne(child)) : child);
        await().atMost(TIMEOUT).until(() -> locks.waiting(KEY) == 1);
        return locks.grant(KEY);
    }

    private void assertCancelled() throws Exception {
        await("the end of the statement").atMost(TIMEOUT).until(() -> count("*") == 0);
        assertThat(failure.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getSQLState())
                .as("invites no retry")
                .isEqualTo("08003");
    }

    private int count(String what) throws SQLException {
        try (Connection admin = server.connect("postgres");
                Statement statement = admin.createStatement();
                ResultSet rows = statement.executeQuery("select count(" + what
                        + ") from pg_stat_activity where state = 'active' and query in ('" + sleep + "', 'copy ("
                        + sleep
                        + ") to stdout')")) {
            assertThat(rows.next()).isTrue();
            return rows.getInt(1);
        }
    }
}
