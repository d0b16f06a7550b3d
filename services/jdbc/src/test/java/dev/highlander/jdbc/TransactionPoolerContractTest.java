package dev.highlander.jdbc;

import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.PostgresServer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** On Postgres behind a PgBouncer that gives each transaction another session. */
@Tag("thorough")
final class TransactionPoolerContractTest extends JdbcContract {
    @TempDir
    private static Path directory;

    private static PostgresServer server;
    private static PgBouncer pooler;

    @BeforeAll
    static void start() {
        Assumptions.assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
        server = PostgresServer.start(14);
        pooler = PgBouncer.start(
                server,
                "transaction",
                directory,
                Map.of(
                        "ignore_startup_parameters",
                        "extra_float_digits",
                        "default_pool_size",
                        "10",
                        "max_client_conn",
                        "200"));
    }

    @AfterAll
    static void stop() {
        if (pooler != null) {
            pooler.close();
            server.close();
        }
    }

    @Override
    String url() {
        return "jdbc:postgresql://127.0.0.1:" + pooler.port() + "/postgres?user=any&password=x";
    }
}
