package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real processes on real servers, killed, frozen, cut off and robbed of commits: never two children at once. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
@Timeout(7200)
final class DrillTest {
    private static final int OF_EACH =
            System.getProperty("highlander.drills", "short").equals("long") ? 40 : 1;

    /** Has the output of the nodes, so it stays after a failure. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void on_servers_that_speak_as_mysql(Make make) throws Exception {
        Assumptions.assumeTrue(make.isInstalled(), make.missing());
        try (MySqlServer server = MySqlServer.start(make)) {
            run(make.name(), server);
        }
    }

    @Test
    void on_postgres() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            run("Postgres", server);
        }
    }

    private void run(String database, LocalServer server) throws Exception {
        try (Drill drill = new Drill(server, directory, System.nanoTime())) {
            Map<Drill.Fault, Long> longest = drill.run(OF_EACH);
            System.out.printf(
                    "%s: %d faults of each kind, %d terms, 0 ms of overlap. Longest without a child, in ms: %s%n",
                    database, OF_EACH, drill.terms(), longest);
            assertThat(longest).hasSize(Drill.Fault.values().length);
        }
    }
}
