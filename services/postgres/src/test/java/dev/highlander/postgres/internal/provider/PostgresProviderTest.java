package dev.highlander.postgres.internal.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.Standstill;
import dev.highlander.Status;
import dev.highlander.embedded.Ports;
import dev.highlander.lock.KeyDirectory.State;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Node;
import dev.highlander.postgres.Nodes;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class PostgresProviderTest {
    /** The module of the tables is on this class path too, so a URL that both accepted would be refused. */
    @ParameterizedTest
    @CsvSource({
        "postgres://app@db/app, postgres",
        "POSTGRESQL://app@db/app, postgres",
        "postgresql+psycopg2://app@db/app, postgres",
        "host=db dbname=app, postgres",
        "jdbc:postgresql://db/app, postgres",
        "jdbc:p6spy:postgresql://db/app, postgres",
        "jdbc:aws-wrapper:postgresql://db/app, postgres",
        "tables:jdbc:postgresql://db/app, jdbc",
        "jdbc:mysql://postgres:3306/postgres, jdbc",
        "jdbc:h2:mem:postgres;MODE=PostgreSQL, jdbc",
    })
    void each_url_has_one_provider(String url, String name) {
        assertThat(LockServices.of(Context.PLAIN).provider(url).name()).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tables:"})
    void a_node_is_refused_if_its_jdbc_url_names_another_namespace(String prefix) throws Exception {
        try (Nodes nodes = new Nodes()) {
            LockSettings settings =
                    LockSettings.of(prefix + nodes.server.url() + "&namespace=" + nodes.namespace.name());

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Highlander.connect(settings).close())
                    .withMessageContaining("--namespace");
            try (Highlander accepted = Highlander.connect(settings.namespace(nodes.namespace))) {
                await().atMost(Nodes.TIMEOUT)
                        .until(() -> accepted.locks().condition().isReached());
            }
            assertThat(Status.of(settings).keys()).as("a visitor").isNotNull();
        }
    }

    @Test
    void a_url_opens_advisory_locks_whose_status_nodes_and_visitors_read() throws Exception {
        try (Nodes nodes = new Nodes()) {
            LockSettings settings = LockSettings.of(nodes.server.url())
                    .namespace(nodes.namespace)
                    .node(Node.named("first"))
                    .lease(Nodes.LEASE)
                    .set("ledger", "true");
            try (Highlander highlander = Highlander.connect(settings)) {
                assertThat(highlander.locks()).isInstanceOf(PostgresLocks.class);
                assertThat(highlander.locks().guarantee().lease()).contains(Nodes.LEASE);
                highlander.run("relay", term -> new CountDownLatch(1).await());
                await().atMost(Nodes.TIMEOUT)
                        .until(() -> highlander.locks().condition().isReached());
                assertThat(highlander.request(Request.pause("report").force()).lasting())
                        .isTrue();

                await().atMost(Nodes.TIMEOUT).untilAsserted(() -> {
                    Status status = highlander.status();
                    assertThat(status.keys()).singleElement().satisfies(entry -> {
                        assertThat(entry.key()).hasToString("relay");
                        assertThat(entry.state()).isIn(State.HELD, State.RUNNING);
                    });
                    assertThat(status.standstills())
                            .extracting(Standstill::name)
                            .containsExactly("report");
                    assertThat(Status.of(settings)).isEqualTo(status);
                });
            }
        }
    }

    @Test
    void a_visitor_logs_in_as_the_user_of_the_settings() {
        try (Nodes nodes = new Nodes()) {
            LockSettings settings = LockSettings.of(nodes.server.url()).set("user", "nobody_at_all");

            assertThatThrownBy(() -> Status.of(settings))
                    .isInstanceOf(LocksUnavailableException.class)
                    .hasMessageContaining("nobody_at_all");
        }
    }

    @Test
    void the_status_of_a_node_that_cannot_connect_fails_and_says_why() {
        String url = "postgres://app@127.0.0.1:" + Ports.take() + "/app";
        try (Highlander highlander = Highlander.connect(url)) {
            assertThatThrownBy(highlander::status)
                    .isInstanceOf(LocksUnavailableException.class)
                    .hasMessageContaining("UNREACHABLE");

            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> Status.of(url)).isInstanceOf(InterruptedException.class);
        }
    }

    @Test
    void a_schema_without_a_ledger_is_refused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Highlander.connect(
                        LockSettings.of("postgres://app@127.0.0.1/app").set("ledger-schema", "ops")))
                .withMessageContaining("no ledger is kept");
    }

    @Test
    void synchronous_heartbeats_need_a_server_that_waits_for_a_standby() throws Exception {
        try (Nodes nodes = new Nodes();
                Highlander highlander = Highlander.connect(LockSettings.of(nodes.server.url())
                        .namespace(nodes.namespace)
                        .set("synchronous-heartbeats", "true"))) {
            assertThat(Nodes.awaitRefusal((PostgresLocks) highlander.locks()).code())
                    .isEqualTo("NOT_SYNCHRONOUS");
        }
    }
}
