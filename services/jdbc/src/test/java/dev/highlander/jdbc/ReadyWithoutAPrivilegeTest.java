package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that may send heartbeats but could take no key says so, even before it wants one. */
@Execution(ExecutionMode.CONCURRENT)
final class ReadyWithoutAPrivilegeTest {
    private final String database = "jdbc:h2:mem:" + UUID.randomUUID();
    private final String url = database + ";DB_CLOSE_DELAY=-1";

    @BeforeEach
    void grant() throws Exception {
        JdbcContract.administer(url, "h2", "create user " + JdbcContract.USER + " password ''");
        Administrator.execute(Nodes.settled(url), "grant select, insert on highlander_here to " + JdbcContract.USER);
    }

    private JdbcLocks connect() {
        return JdbcLocks.builder()
                .url(database)
                .user(JdbcContract.USER)
                .password("")
                .lease(Lease.of(Duration.ofSeconds(8)))
                .connect();
    }

    @ParameterizedTest
    @ValueSource(strings = {"update on highlander_key", "insert on highlander_key", "delete on highlander_node"})
    void at_its_start(String privilege) throws Exception {
        Administrator.execute(url, "revoke " + privilege + " from " + JdbcContract.USER);
        try (JdbcLocks locks = connect()) {
            assertThat(Nodes.awaitProblem(locks, "STATEMENT_REFUSED").phase()).isEqualTo(Phase.REFUSED);
        }
    }

    @Test
    @Tag("thorough")
    void and_later_and_it_recovers() throws Exception {
        try (JdbcLocks locks = connect()) {
            Nodes.awaitCondition(locks, Condition.ready()::equals);

            Administrator.execute(url, "revoke update on highlander_key from " + JdbcContract.USER);
            assertThat(Nodes.awaitProblem(locks, "STATEMENT_REFUSED").phase()).isEqualTo(Phase.REFUSED);

            Administrator.execute(url, "grant update on highlander_key to " + JdbcContract.USER);
            Nodes.awaitCondition(locks, Condition.ready()::equals);
        }
    }

    @Test
    void a_node_that_may_not_read_messages_takes_keys_and_says_what_it_misses() throws Exception {
        Administrator.execute(url, "revoke all on highlander_message from " + JdbcContract.USER);
        try (JdbcLocks locks = connect()) {
            new Claimed(locks, "relay").end();

            assertThat(Nodes.awaitProblem(locks, "TABLES_UNREADABLE").phase()).isEqualTo(Phase.READY);
        }
    }
}
