package dev.highlander.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.supervisor.Task;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A supervisor can stop one loop while the term goes on, and so can't leave the loop's statement to the end of the term. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class StatementsInATreeTest {
    private static final Key KEY = Key.of("mail");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final PostgresServer server = PostgresServer.shared(18);
    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.of(Duration.ofMinutes(10)));
    private final CompletableFuture<String> sqlState = new CompletableFuture<>();

    private enum Place {
        LOOP,
        ITEM_OF_THE_LOOP
    }

    @ParameterizedTest
    @EnumSource
    void only_the_statement_of_the_loop_whose_grace_is_over_is_aborted(Place place) throws Exception {
        String database = server.newDatabase();
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(server.url(database));
        DataSource pool = TermDataSource.of(source);
        CompletableFuture<String> ofEarlierSibling = new CompletableFuture<>();
        Semaphore failures = new Semaphore(0);
        Task relay = () -> {
            if (place == Place.LOOP) {
                waitForLock(pool, sqlState);
            } else {
                Term.current()
                        .orElseThrow()
                        .forEach(List.of(1), work -> new Thread(work).start(), 1, item -> waitForLock(pool, sqlState));
            }
        };
        var loops = Supervisor.restForOne(
                ChildSpec.task("audit", () -> waitForLock(pool, ofEarlierSibling)),
                ChildSpec.task("fetch", () -> {
                    failures.acquire();
                    throw new IllegalStateException("on purpose");
                }),
                ChildSpec.task("relay", relay).shutdown(Shutdown.grace(Duration.ofMillis(200))));

        try (locks;
                Singleton tree =
                        Highlander.with(locks).whenStuck(WhenStuck.REPORT).start(ChildSpec.tree("mail", loops));
                Connection admin = server.connect(database)) {
            admin.createStatement().execute("select pg_advisory_lock(1)");
            await().atMost(TIMEOUT).until(() -> locks.waiting(KEY) == 1);
            locks.grant(tree.key());
            await().atMost(TIMEOUT).until(() -> waiting(admin) == 2);

            failures.release();

            assertThat(sqlState).succeedsWithin(TIMEOUT).isEqualTo("08003");
            admin.createStatement().execute("select pg_advisory_unlock(1)");
            assertThat(ofEarlierSibling).succeedsWithin(TIMEOUT).isEqualTo("none");
        }
    }

    private static void waitForLock(DataSource pool, CompletableFuture<String> state) throws InterruptedException {
        try (Connection connection = pool.getConnection()) {
            connection.createStatement().execute("select pg_advisory_xact_lock(1)");
            state.complete("none");
        } catch (SQLException e) {
            state.complete(e.getSQLState());
        }
        new CountDownLatch(1).await();
    }

    private static int waiting(Connection admin) throws SQLException {
        try (ResultSet rows = admin.createStatement()
                .executeQuery(
                        "select count(*) from pg_stat_activity where datname = current_database() and wait_event = 'advisory'")) {
            rows.next();
            return rows.getInt(1);
        }
    }
}
