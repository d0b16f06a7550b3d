package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.Pgpool;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.reservation.WaitTally;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.util.PSQLException;

/** Two nodes reach Postgres through the real Pgpool-II, which sends each read that it may balance to a replica that lags behind. */
@Tag("drills")
@Execution(ExecutionMode.CONCURRENT)
@EnabledIf(value = "dev.highlander.embedded.Pgpool#isInstalled", disabledReason = "There is no pgpool on the PATH.")
final class PgpoolReplicaTest {
    private static final Key KEY = Key.of("backup");

    private enum SetUp {
        POSTGRES,
        LEDGER,
        TABLES,
        /** With a list of writing functions, Pgpool no longer takes {@code pg_is_in_recovery} for a reason to use the primary. */
        TABLES_WITH_FUNCTION_LIST;

        boolean hasTables() {
            return this == TABLES || this == TABLES_WITH_FUNCTION_LIST;
        }

        Map<String, String> settings() {
            Map<String, String> settings = new HashMap<>(Pgpool.READS_FROM_REPLICA);
            if (this == TABLES_WITH_FUNCTION_LIST) {
                settings.put("write_function_list", "nextval,setval");
            }
            return settings;
        }

        Highlander open(String node, String url) {
            return Highlander.with(connect(node, url))
                    .whenStuck(WhenStuck.REPORT)
                    .withoutShutdownHook();
        }

        private Locks connect(String node, String url) {
            if (hasTables()) {
                // With a URL, the driver would send simple queries of several statements, which Pgpool 4.3 never
                // balances.
                PGSimpleDataSource source = new PGSimpleDataSource();
                source.setUrl(url);
                return JdbcLocks.builder()
                        .dataSource(source)
                        .node(Node.named(node))
                        .lease(Nodes.LEASE)
                        .connect();
            }
            var builder =
                    PostgresLocks.builder().url(url).node(Node.named(node)).lease(Nodes.LEASE);
            return (this == LEDGER ? builder.ledger() : builder).connect();
        }

        String selectRecord(String id) {
            return hasTables()
                    ? "select text_kept from highlander_job where job_id = '" + id + "'"
                    : "select record from highlander_jobs where id = '" + id + "'";
        }
    }

    /** The node of each run that has begun. */
    private final List<String> runs = new CopyOnWriteArrayList<>();

    private final CountDownLatch longRunMayEnd = new CountDownLatch(1);

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("try") // the jobs only have to be open
    void a_successor_waits_for_a_run_whose_reservation_the_replica_lacks(SetUp setUp, @TempDir Path directory)
            throws Exception {
        try (PostgresServer primary = PostgresServer.start(18);
                PostgresServer replica =
                        PostgresServer.builder().standbyOf(primary).start();
                Pgpool pgpool = Pgpool.start(List.of(primary, replica), directory, setUp.settings());
                SilentProxy way = new SilentProxy(pgpool.port());
                Nodes admin = new Nodes(primary);
                Highlander holder = setUp.open("holder", primary.url(way.port()));
                Singleton first = schedule(holder, "holder")) {
            String reservation = setUp.selectRecord(Reservation.idOf(KEY));
            eventually(() -> runs.size() == 1
                    && Reservation.stored(KEY, admin.ask(reservation)).isFree());
            replica.awaitReplayOf(primary);
            replica.pauseReplay();

            try (Highlander successor = setUp.open("successor", pgpool.url("postgres"));
                    Singleton second = schedule(successor, "successor")) {
                assertThat(holder.request(Request.runNow(KEY)).succeeded()).isTrue();
                eventually(() -> runs.size() == 2);
                assertThat(Reservation.stored(KEY, admin.ask(reservation)).isFree())
                        .isFalse();
                way.fallSilent();

                // The successor has the key once it begins a run, or notes how long it has waited.
                String tally = setUp.selectRecord(WaitTally.idOf(KEY));
                eventually(() -> runs.size() > 2 || !admin.ask(tally).isEmpty());
                assertThat(runs).containsExactly("holder", "holder");
                assertThat(first.term().orElseThrow().isHeld()).isTrue();

                way.admitNew();
                longRunMayEnd.countDown();
                eventually(() -> runs.size() > 2);
                assertThat(runs).containsExactly("holder", "holder", "successor");
            } finally {
                longRunMayEnd.countDown();
            }
        }
    }

    /** The job's second run is the long one. */
    private Singleton schedule(Highlander on, String node) {
        return on.schedule(KEY.toString(), Schedule.oncePerTerm(), run -> {
            boolean isLong = runs.size() == 1;
            runs.add(node);
            if (isLong) {
                longRunMayEnd.await();
            }
        });
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Nodes.TIMEOUT).ignoreException(PSQLException.class).until(condition);
    }
}
