package dev.highlander.jdbc.internal.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.Status;
import dev.highlander.lock.Bounds;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.spi.Explanation.Stop;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class JdbcProviderTest {
    @Test
    void a_url_of_postgres_does_not_mean_tables_where_the_module_for_postgres_is_missing() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Highlander.connect("jdbc:postgresql://127.0.0.1/app"))
                .withMessageContaining("dev.highlander:highlander-postgres");
    }

    @Test
    @Tag("thorough")
    void the_first_node_of_a_database_has_a_status_at_once() throws Exception {
        try (Highlander highlander = Highlander.connect("jdbc:h2:mem:fresh;DB_CLOSE_DELAY=-1")) {
            assertThat(highlander.status().keys()).isEmpty();
        }
    }

    @Test
    void an_interrupt_ends_the_wait_for_a_server_that_says_nothing() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Status> status = new FutureTask<>(
                    () -> Status.of("tables:jdbc:postgresql://127.0.0.1:" + frozen.getLocalPort() + "/app"));
            Thread asker = new Thread(status);
            asker.start();
            try (Socket accepted = frozen.accept()) {
                assertThat(accepted.isConnected()).isTrue();

                asker.interrupt();

                assertThatThrownBy(status::get).hasCauseInstanceOf(InterruptedException.class);
            }
        }
    }

    @Test
    void nodes_and_visitors_use_the_schema_and_the_log_in_of_the_settings() throws Exception {
        LockSettings settings = LockSettings.of(
                        "tables:jdbc:h2:mem:provided;DB_CLOSE_DELAY=-1;INIT=create schema if not exists ops")
                .node(Node.named("first"))
                .set("schema", "ops")
                .set("user", "app")
                .set("password", "s3cret");
        try (Highlander highlander = Highlander.connect(settings)) {
            assertThat(highlander
                            .run("relay", term -> new CountDownLatch(1).await())
                            .awaitRunning(Duration.ofMinutes(1)))
                    .isTrue();

            assertThat(Status.of(settings).keys())
                    .extracting(entry ->
                            entry.key() + " " + entry.holder().orElseThrow().node())
                    .containsExactly("relay first");
        }
    }

    /** After a restart of the database, the longest lease that the tables allow decides when the next node starts. */
    @Test
    void a_longer_lease_in_the_tables_counts_for_takeover_within() {
        Bounds bounds = new Bounds(
                Map.of(Mishap.HANG, Duration.ofMillis(15_500), Mishap.RESTART, Duration.ofSeconds(76)),
                Optional.of(Duration.ZERO));
        JdbcExplanation texts = new JdbcExplanation(
                new Guarantee(true, true, Optional.of(Lease.DEFAULT), bounds),
                new Stop(Duration.ofSeconds(5), false, false),
                true,
                false);

        assertThat(texts.tooSlowFor(Duration.ofSeconds(76))).isEmpty();
        assertThat(texts.tooSlowFor(Duration.ofSeconds(20)))
                .hasValueSatisfying(why -> assertThat(why).contains("1 min 16 s", "restart", "20 s"));
    }
}
