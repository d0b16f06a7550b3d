package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node logs when its sessions or its attempts to connect keep failing. */
@Tag("thorough")
final class ReconnectLogTest {
    private static final Logger LOG = Logger.getLogger("dev.highlander");
    private static final String NAME = "often-away";
    private static final String SESSION = "select pid from pg_stat_activity where application_name = '" + NAME + "'";

    private final List<Level> lines = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            if (line.getMessage().startsWith("node " + NAME + ": ")) {
                lines.add(line.getLevel());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @Test
    void each_cause_of_an_outage_is_logged_once_although_all_have_one_code() {
        List<String> causes = List.of("Refused", "Unknown host", "Refused", "No route");
        AtomicInteger attempts = new AtomicInteger();
        LOG.addHandler(handler);
        try (PostgresLocks locks = PostgresLocks.builder()
                .node(Node.named(NAME))
                .connections(() -> {
                    throw new SQLException(causes.get(Math.min(attempts.getAndIncrement(), 3)), "08001");
                })
                .connect()) {
            await().atMost(Nodes.TIMEOUT)
                    .until(() -> locks.condition()
                            .problem()
                            .filter(why -> why.what().contains("No route"))
                            .isPresent());

            assertThat(lines).containsExactly(Level.WARNING, Level.WARNING, Level.WARNING);
        } finally {
            LOG.removeHandler(handler);
        }
    }

    @Test
    void the_first_return_is_logged_at_once_and_a_session_that_keeps_ending_adds_one_warning() throws Exception {
        LOG.addHandler(handler);
        try (Nodes nodes = new Nodes()) {
            PostgresLocks locks = nodes.open(nodes.builder(NAME).lease(Lease.of(Duration.ofMinutes(20))));
            Nodes.awaitReady(locks);

            for (int i = 0; i < 4; i++) {
                String before = nodes.ask(SESSION);
                nodes.terminate(NAME);
                await().atMost(Nodes.TIMEOUT).until(() -> !List.of("", before).contains(nodes.ask(SESSION)));
                Nodes.awaitReady(locks);
            }

            assertThat(lines).containsExactly(Level.INFO, Level.WARNING, Level.INFO, Level.WARNING);
        } finally {
            LOG.removeHandler(handler);
        }
    }
}
