package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.Pgpool;
import dev.highlander.lock.Key;
import dev.highlander.postgres.internal.schema.Channels;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Pgpool-II stalls if a notification crosses a request for a prepared statement. Here, notifications arrive all the time. */
@Tag("drills")
@EnabledIf(value = "dev.highlander.embedded.Pgpool#isInstalled", disabledReason = "There is no pgpool on the PATH.")
final class PgpoolNotificationTest {
    private static final Key KEY = Key.of("relay");
    private static final String DATABASE = "postgres";
    private static final int REQUESTS = 200;

    private final Nodes nodes = new Nodes();
    private Pgpool pgpool;
    private Connection notifier;

    @BeforeEach
    void start(@TempDir Path directory) throws SQLException {
        pgpool = Pgpool.start(List.of(nodes.server), directory, Map.of("num_init_children", "6"));
        notifier = nodes.server.connect(DATABASE);
        Thread.ofPlatform().daemon().start(this::notifyUntilClosed);
    }

    @AfterEach
    void close() throws SQLException {
        notifier.close();
        nodes.close();
        pgpool.close();
    }

    @Test
    void a_node_keeps_its_session() throws Exception {
        PostgresLocks locks = nodes.open(nodes.builder("crossed").url(pgpool.url(DATABASE)));
        nodes.startFirst(locks, KEY);
        nodes.awaitStart();
        String session = "select pid from pg_stat_activity where application_name = 'crossed'";
        String backend = nodes.ask(session);

        for (int i = 0; i < REQUESTS; i++) {
            assertThat(locks.holder(KEY)).succeedsWithin(Nodes.TIMEOUT);
        }

        assertThat(nodes.ask(session)).isEqualTo(backend);
    }

    @Test
    void a_visitor_hears_all_its_texts() {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();

        PostgresMessages.visit(DatabaseUrl.parse(pgpool.url(DATABASE)), nodes.namespace, visitor -> {
            visitor.listen(heard::add);
            for (int i = 0; i < REQUESTS; i++) {
                visitor.send("text " + i);
                assertThat(heard.poll(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isEqualTo("text " + i);
            }
            return true;
        });
    }

    /** No session waits for the mark 0. */
    private void notifyUntilClosed() {
        try (Statement statement = notifier.createStatement()) {
            while (true) {
                statement.execute("notify " + Channels.channel(nodes.namespace) + ", 'mark 0'");
            }
        } catch (SQLException e) {
            // The test has ended.
        }
    }
}
