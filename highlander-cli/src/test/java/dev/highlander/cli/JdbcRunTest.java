package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.input.ExitStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.h2.Driver;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Commands with keys in tables, as processes that find the database's driver in a folder only. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class JdbcRunTest {
    private final List<Wrapper> started = new ArrayList<>();

    @TempDir
    private Path directory;

    private Path drivers;
    private Server server;
    private String url;

    @BeforeAll
    static void keepStrangersOut() {
        System.setProperty("h2.bindAddress", "127.0.0.1");
    }

    @BeforeEach
    void startServer() throws Exception {
        drivers = Files.createDirectory(directory.resolve("drivers"));
        server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-baseDir", directory.toString())
                .start();
        url = "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/./keys";
    }

    @AfterEach
    void end() {
        started.forEach(Wrapper::close);
        server.stop();
    }

    private static Path driver() throws Exception {
        return Path.of(
                Driver.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private Wrapper highlander(String... args) throws Exception {
        Wrapper wrapper = Wrapper.start(args);
        started.add(wrapper);
        return wrapper;
    }

    private Wrapper run(String node, String script) throws Exception {
        return highlander(
                "run",
                "--jdbc",
                url,
                "--drivers",
                drivers.toString(),
                "--lease",
                "8s",
                "--connect-timeout",
                "2m",
                "--key",
                "job",
                "--node",
                node,
                "--",
                "sh",
                "-c",
                script);
    }

    private void giveDriver() throws Exception {
        Files.copy(driver(), drivers.resolve("h2.jar"));
    }

    @Test
    void one_of_two_runs_the_command_and_the_other_takes_over() throws Exception {
        Files.writeString(drivers.resolve("broken.jar"), "must not hide the driver");
        giveDriver();
        Wrapper first = run("node-a", "echo up; exec sleep 1000");
        first.awaitOut("up");
        Wrapper second = run("node-b", "echo up; exit 3");
        second.awaitErr("highlander: job: standing by: node-a holds the key");
        assertThat(second.out()).isEmpty();
        Wrapper status = highlander("status", "--jdbc", url, "--drivers", drivers.toString());
        assertThat(status.await()).as(status.toString()).isZero();
        assertThat(status.out().get(1)).matches("job +held +node-a .*");

        first.signal("TERM");

        assertThat(second.await()).isEqualTo(3);
        assertThat(first.await()).isEqualTo(143);
    }

    @Test
    void a_holder_that_has_crashed_holds_nothing() throws Exception {
        giveDriver();
        Wrapper holder = run("node-a", "echo up; exec sleep 1000");
        holder.awaitOut("up");

        holder.signal("KILL");

        assertThat(holder.await()).isEqualTo(137);
        Wrapper status = highlander("status", "--key", "job", "--jdbc", url, "--drivers", drivers.toString());
        assertThat(status.await()).as(status.toString()).isEqualTo(ExitStatus.NOT_HELD);
        assertThat(status.out().get(1)).matches("job +missing .*");
    }

    @Test
    void a_database_in_memory_gets_a_warning_and_its_tables_go_into_the_named_schema() throws Exception {
        giveDriver();
        // The useless table in the default schema would stop a node that looks there.
        String onlyThere =
                "jdbc:h2:mem:keys;INIT=create schema if not exists locks\\;create table if not exists highlander_node()";
        Wrapper run = highlander(
                "run",
                "--key",
                "job",
                "--jdbc",
                onlyThere,
                "--jdbc-schema",
                "locks",
                "--drivers",
                drivers.toString(),
                "--",
                "true");

        assertThat(run.await()).as(run.toString()).isZero();
        assertThat(run.err())
                .filteredOn(line -> line.contains("in the memory of this process"))
                .hasSize(1);
    }

    @Test
    void a_missing_driver_is_told_with_the_place_for_it() throws Exception {
        Wrapper run = run("node-a", "true");

        assertThat(run.await()).isEqualTo(64);
        assertThat(run.err()).singleElement().asString().contains(drivers.toString(), "jdbc:h2", "--drivers");
    }
}
