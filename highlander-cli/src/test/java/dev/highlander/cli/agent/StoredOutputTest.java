package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.Wrapper;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.postgres.PostgresLedger;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads an agent's output as another machine would: with the lock service, and without the agent's folder. */
@Tag("thorough")
class StoredOutputTest extends Agents {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final String role = "agent_" + database;

    private String execute(String sql) throws SQLException {
        try (Connection admin = server.connect(database);
                Statement statement = admin.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? statement.getResultSet().getString(1)
                    : "";
        }
    }

    private Wrapper logs(String machine) throws IOException {
        return highlander("logs", "relay", "--output-directory", outputOf(machine));
    }

    @Test
    void output_needs_a_right_of_its_own_and_an_opt_out_removes_it() throws Exception {
        execute("create role " + role + " login password 'x'");
        execute(String.join(";", PostgresLedger.jobRecords("public", List.of(role))));
        use("postgres://" + role + ":x@127.0.0.1:" + server.port() + "/" + database, "8s");
        String job = "relay: {shell: 'printf \"se\\\\0cret\\\\n\"; exec sleep 600', keep-output: %s}";
        String report = "\nreport: {shell: 'trap \"echo last words; exit\" TERM; echo up; sleep 600 & wait',"
                + " schedule: '0 0 29 2 *'}";
        write(job.formatted(true) + report);
        Wrapper agent = agent("a", "--http", "127.0.0.1:0");

        String warning = agent.awaitErr("can't be stored");
        assertThat(get(agent, "/health")).contains("There is no table public.highlander_outputs");
        assertThat(get(agent, "/metrics")).containsPattern("highlander_agent_output_failing\\S* 1");
        agent.awaitOut("cret");
        Wrapper elsewhere = logs("b");
        assertThat(elsewhere.await()).isOne();
        assertThat(elsewhere.err().toString()).contains("has last started on a");

        execute(warning.replaceFirst(".*? execute: (.*)\\..*", "$1"));
        agent.awaitErr("is stored for other machines again");
        assertThat(ask("logs", "relay", "--output-directory", outputOf("b"))).isEqualTo("se\0cret");
        assertThat(agent.err())
                .filteredOn(line -> line.contains("can't be stored"))
                .hasSize(1);
        assertThat(get(agent, "/metrics")).containsPattern("highlander_agent_output_failing\\S* 0");
        await().atMost(PATIENCE)
                .until(() -> execute("select count(*) from pg_stat_activity where usename = '" + role + "'")
                        .equals("2"));

        execute("revoke select on highlander_outputs from " + role);
        Wrapper denied = logs("b");
        Wrapper local = logs("a");
        assertThat(denied.await()).isEqualTo(69);
        assertThat(denied.err().toString())
                .contains("may not read the table public.highlander_outputs", "has last started on a");
        assertThat(local.await()).isZero();
        assertThat(local.out()).containsExactly("se\0cret");

        execute("grant select on highlander_outputs to " + role);
        write(job.formatted(false) + report);
        agent.signal("HUP");
        agent.awaitOutCount("cret", 2);
        await().atMost(PATIENCE).until(() -> highlander("start", "report").await() == 0);
        agent.awaitOut("report: up");
        agent.signal("TERM");
        assertThat(agent.await()).isZero();
        assertThat(execute("select count(*) from highlander_outputs")).isEqualTo("1");
        assertThat(Path.of(outputOf("a"))).isDirectoryNotContaining("glob:**/relay*");
        assertThat(ask("logs", "report", "--output-directory", outputOf("b"))).contains("last words");
    }
}
