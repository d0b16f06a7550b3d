package dev.highlander.jdbc;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** On a real Postgres. */
@Tag("thorough")
final class PostgresTablesContractTest extends JdbcContract {
    private static PostgresServer server;

    @BeforeAll
    static void start() {
        server = PostgresServer.start(18);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Override
    String url() {
        return server.url();
    }

    @Override
    protected Optional<Outage> outage() {
        return Optional.of(new Outage() {
            @Override
            public void begin() {
                server.stop(Shutdown.FAST);
            }

            @Override
            public void end() {
                server.startAgain();
            }
        });
    }
}
