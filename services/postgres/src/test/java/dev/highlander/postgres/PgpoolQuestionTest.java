package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Postgres logs the question for Pgpool-II as an error, so a node asks as rarely as it can. */
@Tag("thorough")
final class PgpoolQuestionTest {
    @Test
    void a_process_asks_once_and_only_if_it_would_prepare_statements_behind_a_proxy() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                SilentProxy proxy = new SilentProxy(server.port());
                Nodes nodes = new Nodes(server)) {
            // Answers are remembered by the URL, and another test may have used the proxy's port.
            String direct = server.url(server.newDatabase());
            String proxied = direct.replace(":" + server.port(), ":" + proxy.port());

            assertThat(errorsAfterConnecting(nodes, direct)).isZero();
            assertThat(errorsAfterConnecting(nodes, proxied + "&prepareThreshold=0"))
                    .isZero();
            assertThat(errorsAfterConnecting(nodes, proxied)).isOne();
            assertThat(errorsAfterConnecting(nodes, proxied)).isOne();
        }
    }

    private static long errorsAfterConnecting(Nodes nodes, String url) throws Exception {
        try (PostgresLocks locks = nodes.builder("a").url(url).connect()) {
            Nodes.awaitReady(locks);
        }
        return Files.readAllLines(nodes.server.logFile()).stream()
                .filter(line -> line.contains("ERROR") && line.contains("pool_version"))
                .count();
    }
}
