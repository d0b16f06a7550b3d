package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.Wrapper;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.postgres.PostgresLedger;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An agent keeps its keys for months. It went on without records when their table was made, and its history seemed empty. */
@Tag("thorough")
class TableMadeWhileAgentsRunTest extends Agents {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Test
    void the_records_move_into_the_table_and_outlast_the_agent() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        String role = "agent_" + database;
        try (Connection admin = server.connect(database);
                Statement statement = admin.createStatement()) {
            statement.execute("create role " + role + " login password 'x'");
            use("postgres://" + role + ":x@127.0.0.1:" + server.port() + "/" + database, "8s");
            write("report: {shell: 'true', schedule: '0 0 29 2 *', started-by-anybody: true}");
            Wrapper agent = agent("a", "--http", "127.0.0.1:0");
            startByHand("report");
            agent.awaitErr("the run has succeeded");
            assertThat(get(agent, "/health")).contains("JOBS_MISSING");

            statement.execute(String.join(";", PostgresLedger.jobRecords("public", List.of(role))));

            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> statement
                            .executeQuery("select 1 from highlander_jobs t where t::text like '%report%'")
                            .next());
            agent.signal("TERM");
            assertThat(agent.await()).isZero();
        }
        assertThat(askHere("history")).contains("succeeded");
        assertThat(askHere("status")).contains("No agent answers");
    }
}
