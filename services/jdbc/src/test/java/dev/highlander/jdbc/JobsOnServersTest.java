package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of jobs on a real server, and each server's own errors for their table. The SQL in a remedy must work. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class JobsOnServersTest {
    private static final String ID = UUID.randomUUID().toString();
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int JOBS = 1000;

    private static MySqlServer mariaDb;

    @BeforeAll
    static void start() throws Exception {
        Assumptions.assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        mariaDb = MySqlServer.start(Make.MARIADB);
        Nodes.settled(mariaDb.url());
    }

    @AfterAll
    static void stop() {
        if (mariaDb != null) {
            mariaDb.close();
        }
    }

    /** {@code TableProtocolTest} counts the other statements exactly, in virtual time. */
    @ParameterizedTest(name = "a key for each: {0}")
    @ValueSource(booleans = {true, false})
    void jobs_that_are_not_due_cost_no_statement(boolean ownKeys) {
        Namespace namespace = new Namespace("cost-" + ownKeys);
        List<String> ofHolder = new CopyOnWriteArrayList<>();
        List<String> ofStandby = new CopyOnWriteArrayList<>();
        try (HikariDataSource firstPool = pool(ofHolder);
                HikariDataSource secondPool = pool(ofStandby);
                JdbcLocks first = open("holder", namespace, firstPool);
                JdbcLocks second = open("standby", namespace, secondPool);
                Highlander holder = Highlander.with(first).withoutShutdownHook();
                Highlander standby = Highlander.with(second).withoutShutdownHook()) {
            schedule(holder, ownKeys);
            await().atMost(LIMIT)
                    .until(() -> count(ofHolder, "highlander_job (namespace_id, job_id, text_kept) values") == JOBS);
            schedule(standby, ownKeys);
            await().atMost(LIMIT).until(() -> nextTicks(standby).equals(nextTicks(holder))); // it has read all records
            assertThat(standby.jobs()).hasSize(JOBS);
            awaitHeartbeats(ofStandby, 3); // a node names its application after the heartbeat that follows a claim
            ofHolder.clear();
            ofStandby.clear();

            awaitHeartbeats(ofHolder, 3);

            for (List<String> sent : List.of(ofHolder, ofStandby)) {
                assertThat(sent)
                        .isNotEmpty()
                        .filteredOn(sql -> sql.contains("highlander_job") || sql.contains("into highlander_message"))
                        .isEmpty();
            }
        }
    }

    private static List<Optional<Instant>> nextTicks(Highlander node) {
        return node.jobs().stream().map(JobStatus::next).toList();
    }

    private static HikariDataSource pool(List<String> sent) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(StandIn.watched(mariaDb.url(), sent::add));
        pool.setMaximumPoolSize(2);
        return pool;
    }

    private static JdbcLocks open(String node, Namespace namespace, DataSource pool) {
        return JdbcLocks.builder()
                .dataSource(pool)
                .namespace(namespace)
                .node(Node.named(node))
                .connect();
    }

    private static void schedule(Highlander node, boolean ownKeys) {
        Schedule tomorrow = Schedule.fixedRate(Duration.ofDays(1)).initialDelay(Duration.ofDays(1));
        List<JobSpec> jobs = IntStream.range(0, JOBS)
                .mapToObj(i -> JobSpec.of("job-" + i, tomorrow, run -> {}))
                .toList();
        if (ownKeys) {
            jobs.forEach(node::schedule);
        } else {
            node.start(node.jobs("all", jobs.get(0), jobs.subList(1, JOBS).toArray(JobSpec[]::new)));
        }
    }

    private static void awaitHeartbeats(List<String> sent, int count) {
        long before = count(sent, "set beat = ");
        await().atMost(LIMIT).until(() -> count(sent, "set beat = ") >= before + count);
    }

    private static long count(List<String> sent, String part) {
        return sent.stream().filter(sql -> sql.contains(part)).count();
    }

    @Test
    void the_remedies_work_on_mariadb() throws Exception {
        Administrator.execute(mariaDb.url(), "create database earlier", "create user anna identified by 'secret'");
        String administrator = Nodes.settled(mariaDb.url().replaceFirst("/\\w*\\?", "/earlier?"));
        for (String table : List.of("node", "key", "server", "message", "note")) {
            Administrator.execute(administrator, "grant all on highlander_" + table + " to anna");
        }

        try (JdbcLocks locks = JdbcLocks.connect(administrator.replace("user=root", "user=anna&password=secret"))) {
            followRemedies(locks, administrator);
        }
    }

    @Test
    void the_remedies_work_on_postgres() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            String administrator = Nodes.settled(server.url());
            Administrator.execute(
                    administrator,
                    "create user anna password 'secret'",
                    "create schema authorization anna", // first in her search path, and not where the tables are
                    "grant all on all tables in schema public to anna",
                    "revoke all on highlander_job from anna");
            String url = "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?user=anna&password=secret";

            try (JdbcLocks locks = JdbcLocks.connect(url)) {
                followRemedies(locks, administrator);

                Administrator.execute(administrator, "alter table highlander_job enable row level security");
                assertThatThrownBy(locks.jobRecords()::readAll).hasMessageContaining("Row-level security");
                JobRecordsTest.follow(administrator, locks.jobRecords().absence());
                assertThat(locks.jobRecords().replace(ID, "second", "third")).isTrue();
            }
        }
    }

    private static void followRemedies(JdbcLocks locks, String administrator) throws Exception {
        JobRecords records = locks.jobRecords();
        Claimed claimed = new Claimed(locks, "relay");
        JobRecordsTest.follow(administrator, records.absence());
        assertThat(records.absence()).isEmpty();

        Administrator.execute(administrator, "drop table highlander_job");
        assertThatThrownBy(records::readAll).hasMessageContaining("create table");
        JobRecordsTest.follow(administrator, records.absence());
        assertThat(records.replace(ID, "", "first")).isTrue();

        try (Connection other = Administrator.leaveUnfinished(administrator, "delete from highlander_job")) {
            assertThatThrownBy(() -> records.replace(ID, "first", "second")).hasMessageContaining("[LOCKED]");
            other.rollback();
        }
        assertThat(records.replace(ID, "first", "second")).isTrue();
        assertThat(records.readAll()).isEqualTo(Map.of(ID, "second"));
        assertThat(claimed.isLost()).isFalse();
        claimed.end();
    }
}
