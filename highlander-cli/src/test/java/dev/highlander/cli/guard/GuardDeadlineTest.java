package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command's processes when its key is lost, and nobody may be there to see to it; on a real Postgres. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class GuardDeadlineTest {
    /** Outlasts the pauses of a busy machine: these tests must lose the key only when they cause it. */
    private static final String LEASE = "10s";

    @TempDir
    private Path directory;

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final List<Wrapper> started = new ArrayList<>();

    @AfterEach
    void killAll() {
        started.forEach(Wrapper::close);
        server.dropDatabase(database);
    }

    private Wrapper tree(GuardChoice means, String node) throws IOException {
        Wrapper wrapper = Wrapper.start(
                "run",
                "--key",
                "job",
                "--lease",
                LEASE,
                "--allow-visible-password",
                "--postgres",
                server.libpqUrl(database),
                "--stop-on-outage",
                "--guard-by",
                means.name(),
                "--node",
                node,
                "--",
                "sh",
                "-c",
                Tree.script(directory.resolve(node)));
        started.add(wrapper);
        return wrapper;
    }

    private List<Double> stamps(String node) throws IOException {
        return Files.readAllLines(directory.resolve(node)).stream()
                .map(Double::parseDouble)
                .sorted()
                .toList();
    }

    /** A terminal or a supervisor freezes the command together with highlander. */
    @ParameterizedTest
    @CsvSource({"AUTO, true", "NAMESPACE, false", "PORTABLE, false"})
    void the_whole_tree_dies_with_a_frozen_wrapper_before_the_next_node_starts(GuardChoice means, boolean withCommand)
            throws Exception {
        Machine.assumeMeans(means);
        Wrapper first = tree(means, "node-a");
        Tree tree = Tree.await(first).isWhole();
        Wrapper second = tree(means, "node-b");
        second.awaitErr("standing by: node-a holds the key");

        first.signal("STOP");
        if (withCommand) {
            Wrapper.signal("STOP", tree.processes().get(0).pid());
        }

        Tree.await(second).isWhole();
        assertThat(tree.living()).isEmpty();
        Path log = directory.resolve("node-b");
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> Files.exists(log) && Files.size(log) > 0);
        List<Double> earlier = stamps("node-a");
        assertThat(earlier.get(earlier.size() - 1))
                .as("the last sign of the first one's command, and the first one of the second's")
                .isLessThan(stamps("node-b").get(0));

        first.signal("CONT");

        first.awaitErr(
                "highlander: job: the guard has killed sh at the end of its lease, because highlander was frozen or too slow to renew it");
        first.awaitErr("highlander: job: sh is stopped; standing by");
        first.awaitErr("standing by: node-b holds the key");
        first.signal("TERM");
        assertThat(first.await()).isEqualTo(143);
        assertThat(first.out()).filteredOn(line -> line.startsWith("up ")).hasSize(1);
    }

    /** Takes the key away, and checks all that the command has printed. */
    private void lose(String onLoss, String... printed) throws Exception {
        Wrapper run = Wrapper.start(
                "run",
                "--key",
                "job",
                "--lease",
                LEASE,
                "--stop-on-outage",
                "--on-loss",
                onLoss,
                "--allow-visible-password",
                "--postgres",
                server.libpqUrl(database),
                "--",
                "sh",
                "-c",
                "trap 'echo asked; exit 0' TERM; echo up; while :; do sleep 0.2; done");
        started.add(run);
        run.awaitOut("up");

        shutOut();

        run.awaitErr("highlander: job: sh is stopped; standing by");
        run.close();
        run.await(); // reads standard output to its end
        assertThat(run.out()).as("%s", run).containsExactly(printed);
    }

    @Test
    void on_loss_the_command_is_asked_to_end() throws Exception {
        lose("term", "up", "asked");
    }

    @Test
    void on_loss_the_command_is_killed_at_once_if_that_is_wanted() throws Exception {
        lose("kill", "up");
    }

    @Test
    void the_whole_tree_dies_with_the_lock() throws Exception {
        Wrapper run = tree(GuardChoice.AUTO, "node-a");
        Tree tree = Tree.await(run).isWhole();

        shutOut();

        run.awaitErr("highlander: job: sh is stopped; standing by");
        assertThat(tree.living()).isEmpty();
        assertThat(run.err()).noneMatch(line -> line.contains("guard"));
    }

    @Test
    void a_child_that_ignores_its_later_term_dies_with_the_lock_despite_a_long_grace() throws Exception {
        Wrapper run = Wrapper.start(
                "run",
                "--key=job",
                "--lease=" + LEASE,
                "--stop-on-outage",
                "--term-to=first",
                "--grace=1h",
                "--allow-visible-password",
                "--postgres=" + server.libpqUrl(database),
                "sh",
                "-c",
                "sh -c \"$0\" & wait",
                Tree.script());
        started.add(run);
        Tree tree = Tree.await(run).isWhole();

        shutOut();

        run.awaitErr("highlander: job: sh is stopped; standing by");
        assertThat(tree.living()).isEmpty();
    }

    /** Ends the sessions of this test's nodes, and refuses new ones. */
    private void shutOut() throws SQLException {
        try (Connection admin = server.connect("postgres");
                Statement statement = admin.createStatement()) {
            statement.execute("alter database " + database + " allow_connections false");
            statement.execute(
                    "select pg_terminate_backend(pid) from pg_stat_activity where datname = '" + database + "'");
        }
    }
}
