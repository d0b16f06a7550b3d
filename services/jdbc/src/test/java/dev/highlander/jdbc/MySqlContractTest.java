package dev.highlander.jdbc;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("thorough")
final class MySqlContractTest extends MySqlContract {
    private static MySqlServer server;

    @BeforeAll
    static void start() throws Exception {
        server = start(Make.MYSQL);
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    MySqlServer server() {
        return server;
    }
}
