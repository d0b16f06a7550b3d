package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.sql.KeyId;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.sql.Connection;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Somebody keeps a lock: a client that was cut off before its commit, or a person with an open transaction. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class UnfinishedTransactionTest {
    @Test
    void a_locked_row_blocks_its_own_key_alone_on_postgres() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        blocksItsOwnKeyAlone(server.url(server.newDatabase()));
    }

    @Test
    void a_locked_row_blocks_its_own_key_alone_on_h2() throws Exception {
        blocksItsOwnKeyAlone("jdbc:h2:mem:unfinished;DB_CLOSE_DELAY=-1");
    }

    @ParameterizedTest
    @EnumSource
    void a_locked_row_blocks_its_own_key_alone(Make make) throws Exception {
        Assumptions.assumeTrue(make.isInstalled(), make.missing());
        try (MySqlServer server = MySqlServer.start(make)) {
            blocksItsOwnKeyAlone(server.url());
        }
    }

    private static void blocksItsOwnKeyAlone(String url) throws Exception {
        String id = KeyId.of(Key.of("blocked"), Namespace.DEFAULT);
        Administrator.execute(
                Nodes.settled(url), "insert into highlander_key values ('" + id + "', '-', 0, 'blocked')");
        try (Connection unfinished = Administrator.leaveUnfinished(
                        url, "update highlander_key set name = 'changed' where key_id = '" + id + "'");
                JdbcLocks locks = JdbcLocks.connect(url)) {
            Claimed blocked = new Claimed(locks, "blocked");
            Claimed other = new Claimed(locks, "other");

            other.await();
            Nodes.awaitProblem(locks, "LOCKED");
            assertThat(blocked.isStartable()).isFalse();

            unfinished.rollback();
            blocked.end();
            other.end();
        }
    }

    @Test
    void the_server_ends_a_wait_for_a_locked_table() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String url = Nodes.settled(server.url(server.newDatabase()));
        try (Connection unfinished = Administrator.leaveUnfinished(url, "lock table highlander_node");
                JdbcLocks locks = JdbcLocks.connect(url)) {
            assertThat(Nodes.awaitProblem(locks, "LOCKED")
                            .problem()
                            .orElseThrow()
                            .toString())
                    .contains("lock timeout", "--single-transaction");

            unfinished.rollback();
            new Claimed(locks, "relay").end();
        }
    }
}
