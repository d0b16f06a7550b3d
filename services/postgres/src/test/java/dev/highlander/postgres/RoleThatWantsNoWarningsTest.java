package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import java.sql.Connection;
import java.sql.Statement;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the server tells a client beside its answers is a setting of the role or the database. */
@Tag("thorough")
final class RoleThatWantsNoWarningsTest {
    private static PostgresServer server;

    private final Nodes nodes = new Nodes(server);

    @BeforeAll
    static void start() {
        server = PostgresServer.start(18);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void closeAll() throws Exception {
        server.setting("synchronous_standby_names", "");
        nodes.execute("alter database postgres reset all");
        nodes.close();
    }

    /** The server says only by a warning that no standby has what it has committed. */
    @Test
    void nothing_starts_by_a_cancelled_wait_for_a_standby_though_the_role_wants_no_warnings() throws Exception {
        nodes.execute("alter database postgres set client_min_messages = 'error'");
        server.setting("synchronous_standby_names", "nobody");
        PostgresLocks locks = nodes.open("unwarned");
        CountDownLatch named = new CountDownLatch(1);
        locks.listen(condition -> condition
                .problem()
                .filter(problem -> problem.code().equals("WARNED"))
                .ifPresent(problem -> named.countDown()));
        nodes.start(locks, Key.of("relay"));

        try (Connection admin = server.connect("postgres");
                Statement statement = admin.createStatement()) {
            String cancel = "select count(*) filter (where pg_cancel_backend(pid)) from pg_stat_activity"
                    + " where application_name = 'unwarned' and wait_event = 'SyncRep'";
            for (long end = System.nanoTime() + Nodes.PATIENCE.toNanos(); named.getCount() > 0; ) {
                statement.execute(cancel);
                assertThat(nodes.nobodyElseStarted()).isTrue();
                assertThat(System.nanoTime()).isLessThan(end);
            }
        }
    }

    @Test
    void a_role_that_is_told_how_long_each_statement_took_is_served() throws Exception {
        nodes.execute("alter database postgres set client_min_messages = 'log'");
        nodes.execute("alter database postgres set log_min_duration_statement = 0");
        PostgresLocks locks = nodes.open("chatty");
        nodes.start(locks, Key.of("relay"));

        assertThat(nodes.awaitStart().term().isHeld()).isTrue();
        assertThat(locks.condition()).isEqualTo(Condition.ready());
    }
}
