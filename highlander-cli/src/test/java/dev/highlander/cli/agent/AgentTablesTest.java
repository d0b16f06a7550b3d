package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.Wrapper;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.lock.Key;
import dev.highlander.postgres.PostgresLedger;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** An agent on Postgres whose role may not create the tables for records and output. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class AgentTablesTest extends Agents {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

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

    @BeforeEach
    void useRole() throws SQLException {
        execute("create role " + role + " login password 'x'");
        use("postgres://" + role + ":x@127.0.0.1:" + server.port() + "/" + database, "12s");
    }

    /** Only the machine "a" has the agent's folder. */
    private String logs(int status, String key, String machine) {
        return askHere(status, "logs", key, "--output-directory", outputOf(machine));
    }

    @Test
    void output_needs_a_right_of_its_own_and_an_opt_out_removes_it() throws Exception {
        execute(String.join(";", PostgresLedger.jobRecords("public", List.of(role))));
        String job = "relay: {shell: 'printf \"se\\\\0cret\\\\n\"; exec sleep 600', keep-output: %s, restart: always}";
        String report = "\nreport: {shell: 'trap \"echo last words; exit\" TERM; echo up; sleep 600 & wait',"
                + " schedule: '0 0 29 2 *'}";
        write(job.formatted(true) + report);
        Wrapper agent = agent("a", "--http", "127.0.0.1:0");

        String warning = agent.awaitErr("can't be stored");
        assertThat(get(agent, "/health")).contains("public.highlander_outputs");
        assertThat(get(agent, "/metrics")).containsPattern("highlander_agent_output_failing\\S* 1");
        agent.awaitOut("cret");
        assertThat(logs(1, "relay", "b")).contains("started on a");

        execute(warning.replaceFirst(".*? execute: (.*)\\..*", "$1"));
        agent.awaitErr("is stored for other machines again");
        assertThat(logs(0, "relay", "b")).contains("se\0cret");
        assertThat(agent.err())
                .filteredOn(line -> line.contains("can't be stored"))
                .hasSize(1);
        assertThat(get(agent, "/metrics")).containsPattern("highlander_agent_output_failing\\S* 0");
        await().atMost(TIMEOUT)
                .until(() -> execute("select count(*) from pg_stat_activity where usename = '" + role + "'")
                        .equals("2"));

        execute("revoke select on highlander_outputs from " + role);
        assertThat(logs(69, "relay", "b")).contains("public.highlander_outputs", "started on a");
        assertThat(logs(0, "relay", "a")).contains("se\0cret");

        execute("grant select on highlander_outputs to " + role);
        write(job.formatted(false) + report);
        agent.signal("HUP");
        agent.awaitOutCount("cret", 2);
        startByHand("report");
        agent.awaitOut("report: up");
        stopAtOnce(agent);
        assertThat(execute("select count(*) from highlander_outputs")).isEqualTo("1");
        assertThat(Path.of(outputOf("a"))).isDirectoryNotContaining("glob:**/relay*");
        assertThat(logs(0, "report", "b")).contains("last words");
    }

    @Test
    void a_second_application_is_advised_to_get_its_own_table_of_output() throws Exception {
        execute(String.join(";", PostgresLedger.jobRecords("public", List.of(role))));
        execute(String.join(";", PostgresLedger.jobOutput("public", List.of())));
        execute("create schema billing authorization " + role);
        write("relay: {shell: 'echo words; exec sleep 600', restart: always}");
        Wrapper agent = agent("a", "--namespace", "billing");

        String warning = agent.awaitErr("can't be stored");
        assertThat(warning).contains("all applications");
        String advice = warning.replaceFirst(".*\"highlander (schema .*?)\".*", "$1");
        execute(ask(advice.replace("SCHEMA", "billing").split(" ", -1)));

        eventually(() -> assertThat(
                        askHere("logs", "relay", "--namespace", "billing", "--output-directory", outputOf("b")))
                .contains("words"));
        assertThat(execute("select count(*) from public.highlander_outputs")).isEqualTo("0");
    }

    /** A job that runs every 2 s is often a run ahead of its stored output. The revoked right makes that moment last. */
    @Test
    void logs_print_an_earlier_run_of_the_holder_while_the_latest_is_not_stored() throws Exception {
        execute(String.join(";", PostgresLedger.jobRecords("public", List.of(role))));
        execute(String.join(";", PostgresLedger.jobOutput("public", List.of(role))));
        write("poll: {shell: 'mkdir DIR/p && echo first || echo second', schedule: '0 0 29 2 *'}");
        Wrapper agent = agent("a");
        startByHand("poll");
        awaitHistory("poll", "succeeded");
        eventually(() -> assertThat(logs(0, "poll", "b")).contains("first"));

        execute("revoke insert, update on highlander_outputs from " + role);
        startByHand("poll");
        agent.awaitOut("second");

        eventually(() -> assertThat(logs(0, "poll", "b")).contains("first", "A later run"));
    }

    @Test
    void a_failure_without_a_copy_of_its_output_has_the_latest_output_until_the_next_run() throws Exception {
        execute("grant create on schema public to " + role);
        write("invoice: {shell: 'mkdir DIR/i && { echo refused; exit 3; }; echo fine', schedule: '0 0 29 2 *'}");
        agent("a");
        startByHand("invoice");
        awaitHistory("invoice", "failed");
        eventually(() -> assertThat(logs(0, "invoice", "b")).contains("refused"));
        String[] failed = {"logs", "invoice", "--failed", "--output-directory", outputOf("b")};
        String copy =
                SharedRecord.nameOf(LastOutput.placeOfFailure(Key.of("invoice")).toString());
        // Stored output may lack that copy.
        eventually(() -> assertThat(execute("delete from highlander_outputs where id = '" + copy + "' returning 1"))
                .isEqualTo("1"));

        assertThat(askHere(failed)).contains("refused");

        startByHand("invoice");
        eventually(() -> assertThat(logs(0, "invoice", "b")).contains("fine"));
        askHere(1, failed);
    }

    @Test
    void the_records_move_into_a_table_that_is_made_later_and_outlast_the_agent() throws Exception {
        write("report: {shell: 'true', schedule: '0 0 29 2 *', started-by-anybody: true}");
        Wrapper agent = agent("a", "--http", "127.0.0.1:0");
        startByHand("report");
        agent.awaitErr("the run has succeeded");
        assertThat(get(agent, "/health")).contains("JOBS_MISSING");
        eventually(() -> assertThat(askHere("status")).contains("can't reserve their keys"));

        execute(String.join(";", PostgresLedger.jobRecords("public", List.of(role))));
        eventually(() -> assertThat(execute("select 1 from highlander_jobs where record like 'job report %'"))
                .isEqualTo("1"));
        agent.signal("TERM");
        assertThat(agent.await()).isZero();

        assertThat(askHere("history")).contains("succeeded");
        assertThat(askHere("status")).contains("note: report:");
    }

    @Test
    void the_output_of_the_last_failure_stays_until_the_job_is_forgotten() throws Exception {
        execute("grant create on schema public to " + role);
        write("""
                orders: {shell: 'mkdir DIR/o && { echo refused; exit 3; }; echo fine; sleep 600', every: 1s}
                slow: {shell: 'mkdir DIR/s && { echo stuck; sleep 600; }; echo fine', every: 1s, time-limit: 8s}
                backup: {shell: 'mkdir DIR/b && { echo hangs; sleep 600; }; echo fine; sleep 600', every: 1s}
                relay: {shell: 'mkdir DIR/r && { echo crashed; exit 3; }; echo fine; sleep 600', restart: always}
                """);
        Map<String, String> causes =
                Map.of("orders", "refused", "slow", "stuck", "relay", "crashed", "backup", "hangs");
        Wrapper agent = agent("a");
        agent.awaitOut("backup: hangs");
        askHere("stop", "backup");
        for (String key : causes.keySet()) {
            agent.awaitOut(key + ": fine");
        }
        stopAtOnce(agent); // the run of orders is lost, which is not a failure

        causes.forEach((key, cause) -> assertThat(askHere("logs", key, "--failed", "--output-directory", outputOf("b")))
                .contains(cause));
        assertThat(logs(0, "orders", "b")).contains("fine");

        askHere("forget", "orders", "--output-directory", outputOf("a"));
        askHere("forget", "relay", "--output-directory", outputOf("a"));
        assertThat(execute("select count(*) from highlander_outputs")).isEqualTo("4");
        assertThat(Path.of(outputOf("a"))).isDirectoryNotContaining("glob:**/{orders,relay}*");

        execute("revoke all on highlander_outputs from " + role);
        askHere(69, "logs", "slow", "--failed", "--output-directory", outputOf("b"));
        assertThat(askHere("forget", "slow", "--output-directory", outputOf("b")))
                .contains("highlander_outputs");
    }
}
