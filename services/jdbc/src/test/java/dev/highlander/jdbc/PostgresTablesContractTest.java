package dev.highlander.jdbc;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** On a real Postgres, as an ordinary user. */
@Tag("thorough")
final class PostgresTablesContractTest extends JdbcContract {
    private static PostgresServer server;

    @BeforeAll
    static void start() throws Exception {
        server = PostgresServer.builder().setting("max_connections", "200").start();
        administer(server.url(), "postgresql", "create user " + USER + " password '" + USER + "'");
        Nodes.settled(server.url());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Override
    String url() {
        return "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?user=" + USER + "&password=" + USER;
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
