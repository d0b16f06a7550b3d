package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The disk of a server is restored from a snapshot while nodes run. The table then says that a key is free whose child still
 * runs, and the server has its old identity. Only its start tells the two apart.
 */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class LostCommitsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void a_restored_disk_of_mariadb_or_mysql_gives_no_second_copy(Make make) throws Exception {
        Assumptions.assumeTrue(make.isInstalled(), make.missing());
        try (MySqlServer server = MySqlServer.start(make)) {
            restoreUnderNodes(server);
        }
    }

    @Test
    void a_restored_disk_of_postgres_gives_no_second_copy() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            restoreUnderNodes(server);
        }
    }

    private void restoreUnderNodes(LocalServer server) throws Exception {
        try (JdbcLocks one = open(server, "one");
                JdbcLocks two = open(server, "two")) {
            new Claimed(one, "first").end(); // the first wait is over
            new Claimed(two, "second").end();
            Path snapshot = directory.resolve("snapshot");
            server.crash();
            Drill.execute("cp", "-a", server.dataDirectory().toString(), snapshot.toString());
            server.startAgain();
            new Claimed(one, "third").end();
            Claimed holder = new Claimed(one, "relay");
            Hold hold = holder.await();
            Claimed next = new Claimed(two, "relay");

            server.crash();
            Drill.execute("rm", "-rf", server.dataDirectory().toString());
            Drill.execute(
                    "cp", "-a", snapshot.toString(), server.dataDirectory().toString());
            server.startAgain();

            next.await();
            assertThat(two.time().nanos()).as("the end of the earlier lease").isGreaterThan(hold.deadBy());
            assertThat(holder.isLost()).isTrue();
            assertThat(next.await().token()).isGreaterThan(hold.token());
            holder.end();
            next.end();
        }
    }

    private static JdbcLocks open(LocalServer server, String node) {
        return JdbcLocks.builder()
                .url(server.url(server.port()))
                .node(Node.named(node))
                .lease(Lease.of(Duration.ofSeconds(8)))
                .connect();
    }
}
