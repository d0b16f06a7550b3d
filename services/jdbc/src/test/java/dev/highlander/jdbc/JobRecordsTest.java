package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.internal.job.record.KeyRecords;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.LocksUnavailableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The table of jobs and its connection, on H2. The contract covers the records themselves. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class JobRecordsTest {
    private static final String ID = UUID.randomUUID().toString();

    private final String database = "jdbc:h2:mem:" + UUID.randomUUID();
    private final String administrator = database + ";DB_CLOSE_DELAY=-1";
    private final String ordinary = database + ";USER=" + JdbcContract.USER;

    @BeforeEach
    void grant() throws Exception {
        JdbcContract.administer(administrator, "h2", "create user " + JdbcContract.USER + " password ''");
        Administrator.execute(
                Nodes.settled(administrator), "grant select, insert on highlander_here to " + JdbcContract.USER);
    }

    /** Executes the SQL of a remedy, as an administrator would. */
    static void follow(String url, Optional<Problem> absence) throws SQLException {
        String remedy = absence.orElseThrow().remedy();
        Administrator.execute(
                url,
                remedy.substring("Execute \"".length(), remedy.lastIndexOf("\"."))
                        .split("; ", -1));
    }

    /** A pool that waits for ever unless a test says otherwise, and that resets nothing. */
    private BasicDataSource pool(int size) {
        BasicDataSource pool = new BasicDataSource();
        pool.setUrl(database);
        pool.setMaxTotal(size);
        pool.setTestOnBorrow(false);
        pool.setAutoCommitOnReturn(false);
        return pool;
    }

    @Test
    void a_node_adds_a_missing_table_to_the_others_but_a_visitor_does_not() throws Exception {
        Administrator.execute(administrator, "drop table highlander_job");
        assertThat(Visitor.of(database).withJobRecords(JobRecords::absence)).isPresent();

        try (JdbcLocks locks = JdbcLocks.connect(database)) {
            awaitConnection(locks);
            assertThat(locks.jobRecords().absence()).isEmpty();
            assertThat(locks.jobRecords().replace(ID, "", "text")).isTrue();
        }

        assertThat(Visitor.of(database).withJobRecords(JobRecords::readAll)).isEqualTo(Map.of(ID, "text"));
    }

    @Test
    void a_node_that_may_not_create_the_table_takes_keys_and_names_the_sql() throws Exception {
        Administrator.execute(administrator, "drop table highlander_job");
        try (JdbcLocks locks = JdbcLocks.connect(ordinary)) {
            JobRecords records = locks.jobRecords();
            new Claimed(locks, "relay").end();
            assertThat(locks.condition().problem()).isEmpty();
            assertThatThrownBy(records::readAll).hasMessageContaining("create table");

            follow(administrator, records.absence());
            assertThat(records.absence()).isEmpty();

            Administrator.execute(administrator, "revoke update on highlander_job from " + JdbcContract.USER);
            assertThatThrownBy(() -> records.replace(ID, "old", "new")).hasMessageContaining("[JOBS_DENIED]");
            follow(administrator, records.absence());
            assertThat(records.replace(ID, "", "text")).isTrue();
        }
    }

    @Test
    void a_visitor_without_rights_who_has_to_write_gets_the_whole_grant_at_once() throws Exception {
        Administrator.execute(administrator, "revoke all on highlander_job from " + JdbcContract.USER);

        assertThatThrownBy(() -> Visitor.of(ordinary).withJobRecords(records -> KeyRecords.require(records, "It")))
                .hasMessageContaining("grant select, insert, update, delete on");
    }

    @Test
    void a_visitor_who_may_only_read_gets_the_grant_for_writing() throws Exception {
        Administrator.execute(
                administrator, "revoke insert, update, delete on highlander_job from " + JdbcContract.USER);

        assertThat(Visitor.of(ordinary).withJobRecords(JobRecords::absence)).isEmpty();
        assertThatThrownBy(() -> Visitor.of(ordinary).withJobRecords(records -> records.replace(ID, "", "text")))
                .hasMessageContaining("grant select, insert, update, delete on \"PUBLIC\".highlander_job to ORDINARY");
    }

    @Test
    void the_second_connection_comes_with_the_first_call_and_returns_after_it_died() throws Exception {
        String others = " from information_schema.sessions where user_name = 'ORDINARY'";
        try (JdbcLocks locks = JdbcLocks.connect(ordinary)) {
            new Claimed(locks, "relay").end();
            assertThat(Administrator.number(administrator, "select count(*)" + others))
                    .isEqualTo(1);
            assertThat(locks.jobRecords().replace(ID, "", "first")).isTrue();

            long second = Administrator.number(administrator, "select max(session_id)" + others);
            Administrator.execute(administrator, "call abort_session(" + second + ")");

            assertThat(locks.jobRecords().replace(ID, "first", "second")).isTrue();
            assertThat(Administrator.number(administrator, "select count(*)" + others))
                    .isEqualTo(2);
        }
        await().atMost(Duration.ofMinutes(2))
                .until(() -> Administrator.number(administrator, "select count(*)" + others) == 0);
    }

    @Test
    void a_write_whose_reply_is_lost_is_not_reported_as_a_conflict() throws Exception {
        AtomicBoolean losesReply = new AtomicBoolean(true);
        try (JdbcLocks locks = JdbcLocks.connect(StandIn.watched(database, sql -> {
            if (sql.contains("job_id, text_kept) values") && losesReply.getAndSet(false)) {
                throw new SQLException("Connection reset", "08S01");
            }
        }))) {
            awaitConnection(locks);
            assertThatThrownBy(() -> locks.jobRecords().replace(ID, "", "text"))
                    .isInstanceOf(LocksUnavailableException.class);
            assertThat(locks.jobRecords().readAll()).isEqualTo(Map.of(ID, "text"));
        }
    }

    @Test
    void a_pooled_connection_finds_the_table_and_goes_back_as_it_was() throws Exception {
        Administrator.execute(
                administrator, "create schema tenant", "create table tenant.highlander_job as table highlander_job");
        try (BasicDataSource pool = pool(2);
                JdbcLocks locks = JdbcLocks.connect(pool)) {
            new Claimed(locks, "relay").end();
            try (Connection application = pool.getConnection()) {
                application.setSchema("TENANT");
                application.setAutoCommit(false);
            }

            assertThat(locks.jobRecords().replace(ID, "", "text")).isTrue();

            assertThat(Administrator.number(administrator, "select count(*) from public.highlander_job"))
                    .isEqualTo(1);
            assertThat(pool.getNumActive()).isEqualTo(1);
            try (Connection application = pool.getConnection()) {
                assertThat(application.getSchema()).isEqualTo("TENANT");
                assertThat(application.getAutoCommit()).isFalse();
            }
        }
    }

    @Test
    void a_pool_of_one_connection_means_no_store() throws Exception {
        try (BasicDataSource pool = pool(1)) {
            pool.setMaxWait(Duration.ofMillis(50));
            try (JdbcLocks locks = JdbcLocks.connect(pool)) {
                new Claimed(locks, "relay").end();
                assertThat(locks.jobRecords().absence().map(Problem::code)).contains("JOBS_NO_CONNECTION");

                pool.setMaxTotal(2);
                assertThat(locks.jobRecords().absence()).isEmpty();

                try (Connection last = pool.getConnection()) {
                    assertThatThrownBy(locks.jobRecords()::readAll).isInstanceOf(LocksUnavailableException.class);
                    assertThat(locks.jobRecords().absence())
                            .as("exhausted for a while")
                            .isEmpty();
                    assertThat(last.isClosed()).isFalse();
                }
            }
        }
    }

    @Test
    void a_pool_of_one_connection_does_not_hide_records_that_the_node_may_use() throws Exception {
        assertThat(Visitor.of(database).<Boolean>withJobRecords(records -> records.replace(ID, "", "text")))
                .isTrue();
        Administrator.execute(administrator, "revoke update on highlander_job from " + JdbcContract.USER);
        try (BasicDataSource pool = pool(1)) {
            pool.setUrl(ordinary);
            pool.setMaxWait(Duration.ofMillis(50));
            try (JdbcLocks locks = JdbcLocks.connect(pool)) {
                new Claimed(locks, "relay").end();
                assertThat(locks.jobRecords().absence()).isPresent();

                Administrator.execute(administrator, "grant update on highlander_job to " + JdbcContract.USER);
                assertThatThrownBy(locks.jobRecords()::absence)
                        .isInstanceOf(LocksUnavailableException.class)
                        .hasMessageContaining("[JOBS_NO_CONNECTION]");

                pool.setMaxTotal(2);
                assertThat(locks.jobRecords().absence()).isEmpty();
            }
        }
    }

    @Test
    void a_call_that_waits_for_a_pool_delays_no_key_and_leaves_no_waiter() throws Exception {
        try (BasicDataSource pool = pool(1);
                JdbcLocks locks = JdbcLocks.connect(pool)) {
            awaitConnection(locks);
            Thread caller =
                    new Thread(() -> assertThatThrownBy(() -> locks.jobRecords().read(List.of(ID))));
            caller.start();
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> pool.getConnectionPool() != null
                            && pool.getConnectionPool().getNumWaiters() == 1);

            new Claimed(locks, "relay").end();
            caller.interrupt();

            await().atMost(Duration.ofMinutes(2))
                    .until(() -> pool.getConnectionPool().getNumWaiters() == 0);
        }
    }

    /** A call for records waits only 10 s for the node's first connection, which can take longer on a busy machine. */
    private static void awaitConnection(JdbcLocks locks) {
        Nodes.awaitCondition(locks, Condition::isReached);
    }
}
