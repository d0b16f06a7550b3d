package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Commands that end, started on all machines by the same line of cron. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class JobRunTest {
    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final List<Wrapper> started = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void end() {
        started.forEach(Wrapper::close);
        server.dropDatabase(database);
    }

    private Wrapper run(String node, String... more) throws IOException {
        List<String> args = new ArrayList<>(List.of("run", "--key", "backup", "--ledger", "--node", node));
        args.addAll(List.of("--connect-timeout", "2m"));
        args.addAll(Arrays.asList(more));
        Wrapper wrapper = Wrapper.start(Map.of("DATABASE_URL", server.libpqUrl(database)), args.toArray(String[]::new));
        started.add(wrapper);
        return wrapper;
    }

    @Test
    void one_success_a_night_is_enough_and_a_failure_is_none() throws Exception {
        Path log = directory.resolve("log");
        String[] failing = {"--once-per", "12h", "--", "sh", "-c", "echo failed >>" + log + "; exit 3"};
        String[] working = {"--once-per", "12h", "--", "sh", "-c", "echo done >>" + log};

        assertThat(run("node-a", failing).await()).isEqualTo(3);
        Wrapper second = run("node-b", working);
        assertThat(second.await()).as(second.toString()).isZero();
        Wrapper third = run("node-c", working);
        assertThat(third.await()).as(third.toString()).isZero();

        assertThat(Files.readAllLines(log)).containsExactly("failed", "done");
        assertThat(third.err())
                .last()
                .asString()
                .startsWith("highlander: backup: sh does not run, since a run that began at ")
                .endsWith(" on node-b has succeeded, and --once-per is 12 h");
        assertThat(run("node-a", "--once-per", "1ms", "--", "sh", "-c", "echo again >>" + log)
                        .await())
                .isZero();
        assertThat(Files.readAllLines(log)).containsExactly("failed", "done", "again");
    }

    @Test
    void history_tells_the_exit_status() throws Exception {
        assertThat(run("node-a", "--", "sh", "-c", "exit 3").await()).isEqualTo(3);

        Wrapper history = Wrapper.start(Map.of("DATABASE_URL", server.libpqUrl(database)), "history");
        started.add(history);

        assertThat(history.await()).isZero();
        assertThat(history.out().get(0)).contains("  OUTCOME  STATUS  ");
        assertThat(history.out().get(1)).contains("  failed   3  ");
    }

    @Test
    void history_works_for_a_role_that_may_only_read_the_ledger() throws Exception {
        assertThat(run("node-a", "--", "sh", "-c", "exit 3").await()).isEqualTo(3);
        String reader = "reader_" + database;
        try (Connection admin = DriverManager.getConnection(server.url(database));
                Statement statement = admin.createStatement()) {
            statement.execute("create role " + reader + " login password 'x'");
            statement.execute("grant select on all tables in schema public to " + reader);
            try {
                statement.execute("revoke select on highlander_runs from " + reader);
                assertThat(historyOf(reader)).contains("  failed   -  ");
                assertThat(String.join("\n", started.get(started.size() - 1).err()))
                        .contains("lacks the exit statuses", "may not read the table public.highlander_runs");
                statement.execute("drop table highlander_runs");
                assertThat(historyOf(reader)).contains("  failed   -  ");
            } finally {
                statement.execute("drop owned by " + reader);
                statement.execute("drop role " + reader);
            }
        }
    }

    /** The line of the latest term. */
    private String historyOf(String role) throws Exception {
        Wrapper history = Wrapper.start(
                Map.of("DATABASE_URL", "postgres://" + role + ":x@127.0.0.1:" + server.port() + "/" + database),
                "history");
        started.add(history);
        assertThat(history.await()).as(history.toString()).isZero();
        return history.out().get(1);
    }

    @Test
    void a_node_that_does_not_want_to_wait_ends_at_once() throws Exception {
        Wrapper holder = run("node-a", "--", "sh", "-c", "echo up; read go");
        holder.awaitOut("up");

        Wrapper other = run("node-b", "--if-free", "--", "true");

        assertThat(other.await()).isEqualTo(75);
        assertThat(other.err())
                .contains("highlander: backup: node-a holds the key; ending, since --if-free does not wait");
        holder.write("go\n");
        assertThat(holder.await()).isZero();
        assertThat(run("node-b", "--if-free", "--", "sh", "-c", "exit 4").await())
                .as("of a free key")
                .isEqualTo(4);
    }
}
