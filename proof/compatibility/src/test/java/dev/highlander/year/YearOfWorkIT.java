package dev.highlander.year;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.postgres.PostgresLocks;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes on advisory locks and on SQL tables stay up. Each round has runs with borrows, handovers, and a pod that comes and goes. */
@Tag("drills")
class YearOfWorkIT {
    private static final int ROUNDS = 50;

    /** Enough to fill the ledger, which keeps about 100 terms of a key, before the first census. */
    private static final int FIRST_HANDOVERS = 100;

    private static final int BORROWS_IN_A_RUN = 20;
    private static final int ROUNDS_BETWEEN_RECONNECTS = 5;

    private static final String ROWS =
            "select sum((xpath('//c/text()', query_to_xml('select count(*) c from ' || relid::regclass,"
                    + " false, true, '')))[1]::text::int) from pg_stat_user_tables";

    private final PostgresServer server = PostgresServer.shared(18);

    @Test
    void nothing_grows() throws Exception {
        try (Deployment advisory = new Deployment(false);
                Deployment tables = new Deployment(true)) {
            for (int i = 0; i < FIRST_HANDOVERS; i++) {
                advisory.handOver();
                tables.handOver();
            }
            Census.Round both = number -> {
                advisory.round(number);
                tables.round(number);
            };
            Census.assertNothingGrows(
                    "work", ROUNDS, both, () -> advisory.ask(ROWS) + tables.ask(ROWS), Duration.ofMinutes(2));
            System.out.println("runs: " + advisory.runs + " on advisory locks, " + tables.runs + " on tables");
        }
    }

    private final class Deployment implements AutoCloseable {
        final AtomicInteger runs = new AtomicInteger();
        private final AtomicInteger terms = new AtomicInteger();
        private final String url = server.url(server.newDatabase());
        private final HikariDataSource pool = new HikariDataSource();
        private final boolean inTables;
        private final List<Member> staying;

        Deployment(boolean inTables) {
            this.inTables = inTables;
            pool.setJdbcUrl(url + "&ApplicationName=pool");
            pool.setMaximumPoolSize(2);
            staying = List.of(join("a"), join("b"));
        }

        private Member join(String name) {
            Locks locks = inTables
                    ? JdbcLocks.builder()
                            .url(url)
                            .node(Node.named(name))
                            .listen("auto")
                            .connect()
                    : PostgresLocks.builder()
                            .url(url)
                            .node(Node.named(name))
                            .ledger()
                            .connect();
            Highlander node = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
            JobSpec job = JobSpec.of("job", Schedule.fixedDelay(Duration.ofMillis(100)), run -> {
                for (int i = 0; i < BORROWS_IN_A_RUN; i++) {
                    ask("select 1");
                }
                runs.incrementAndGet();
            });
            return new Member(locks, node.start(node.jobs("job", job)), node.run("loop", term -> {
                terms.incrementAndGet();
                new CountDownLatch(1).await();
            }));
        }

        void round(int number) throws SQLException {
            int runsBefore = runs.get();
            eventually(
                    () -> staying.stream().anyMatch(member -> member.loop.term().isPresent()));
            try (Member pod = join("pod-" + number)) {
                eventually(() -> pod.locks.condition().isReached());
            }
            handOver();
            eventually(() -> runs.get() > runsBefore);
            if (number % ROUNDS_BETWEEN_RECONNECTS == 0) {
                assertThat(ask("select count(pg_terminate_backend(pid)) from pg_stat_activity"
                                + " where datname = current_database() and application_name <> 'pool'"))
                        .isPositive();
                int runsAtBreak = runs.get();
                eventually(() -> runs.get() > runsAtBreak + 1);
            }
        }

        void handOver() {
            eventually(
                    () -> staying.stream().anyMatch(member -> member.loop.term().isPresent()));
            int termsBefore = terms.get();
            staying.stream()
                    .filter(member -> member.loop.term().isPresent())
                    .limit(1)
                    .forEach(member -> member.loop.stepDown(Duration.ZERO));
            eventually(() -> terms.get() > termsBefore);
        }

        long ask(String query) throws SQLException {
            try (Connection connection = TermDataSource.of(pool).getConnection();
                    Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery(query)) {
                assertThat(row.next()).isTrue();
                return row.getLong(1);
            }
        }

        @Override
        public void close() {
            staying.forEach(Member::close);
            pool.close();
        }
    }

    private record Member(Locks locks, Singleton job, Singleton loop) implements AutoCloseable {
        @Override
        public void close() {
            job.close();
            loop.close();
            locks.close();
        }
    }

    private static void eventually(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(2))
                .until(condition);
    }
}
