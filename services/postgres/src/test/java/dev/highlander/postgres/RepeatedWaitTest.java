package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The server ends the session of a node while it waits to start, as it does if that node is frozen. */
@Tag("thorough")
final class RepeatedWaitTest {
    private static final Logger LOG = Logger.getLogger("dev.highlander");
    private static final String NAME = "often-asleep";

    private final List<LogRecord> lines = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            if (line.getLoggerName().equals(LOG.getName()) && line.getMessage().startsWith(NAME + ": ")) {
                lines.add(line);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @Test
    void the_second_lost_wait_is_a_warning_and_the_first_is_none() throws Exception {
        LOG.addHandler(handler);
        try (Nodes nodes = new Nodes()) {
            nodes.start(nodes.open(nodes.builder(NAME).lease(Lease.of(Duration.ofSeconds(20)))), Key.of(NAME));
            awaitWait(1);

            nodes.terminate(NAME);
            awaitWait(2);
            assertThat(lines).noneMatch(line -> line.getLevel().equals(Level.WARNING));

            nodes.terminate(NAME);
            awaitWait(3);
            assertThat(lines)
                    .filteredOn(line -> line.getLevel().equals(Level.WARNING))
                    .hasSize(1);
        } finally {
            LOG.removeHandler(handler);
        }
    }

    /** A wait is logged once it has proved not to be brief. */
    private void awaitWait(int number) {
        await().atMost(Nodes.TIMEOUT)
                .until(() -> lines.stream()
                                .filter(line -> line.getMessage().contains("starting in"))
                                .count()
                        >= number);
    }
}
