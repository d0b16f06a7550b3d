package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Singleton;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.postgres.Nodes.Running;
import dev.highlander.postgres.internal.session.LedgerTable;
import java.sql.Connection;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Somebody locks the ledger, as VACUUM FULL does that waits for a dump: what runs goes on. */
final class LockedLedgerTest {
    private final Nodes nodes = new Nodes();

    @AfterEach
    void closeAll() {
        nodes.close();
    }

    private PostgresLocks open(String node) {
        return nodes.open(nodes.builder(node).lease(Nodes.STEADY_LEASE).ledger("public"));
    }

    @Test
    @Tag("thorough")
    void a_node_that_gives_back_and_takes_meanwhile_keeps_the_other_keys() throws Exception {
        PostgresLocks locks = open("a");
        nodes.start(locks, Key.of("relay"));
        Running relay = nodes.awaitStart();
        Singleton given = nodes.start(locks, Key.of("given"));
        nodes.awaitStart();
        try (Connection somebody = nodes.server.connect("postgres")) {
            somebody.setAutoCommit(false);
            somebody.createStatement().execute("lock table " + LedgerTable.nameOf(nodes.namespace));

            given.close();
            nodes.start(locks, Key.of("taken"));
            CountDownLatch checks = new CountDownLatch(10); // two leases
            locks.listenToChecks(check -> checks.countDown());

            assertThat(checks.await(Nodes.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(relay.isRunning()).isTrue();
            assertThat(nodes.nobodyElseStarted()).isTrue();
            assertThat(Nodes.awaitProblem(open("late")).code()).isEqualTo("LEDGER_LOCKED");
            somebody.rollback();
        }
        assertThat(nodes.awaitStart().term().key()).isEqualTo(Key.of("taken"));
        assertThat(relay.isRunning()).isTrue();
        assertThat(locks.condition()).isEqualTo(Condition.ready());
    }
}
