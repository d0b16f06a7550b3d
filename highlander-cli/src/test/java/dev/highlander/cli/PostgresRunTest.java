package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code highlander run} as processes, on a real Postgres. */
@Execution(ExecutionMode.CONCURRENT)
class PostgresRunTest {
    private static final String UNTIL_TERM = "echo up $$; exec sleep 1000";
    private static final String IGNORES_TERM = "trap '' TERM; echo up $$; while :; do sleep 0.1; done";

    private final List<Wrapper> started = new ArrayList<>();
    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    /** Outlasts the pauses of a busy machine. Some tests take a shorter one, to settle sooner. */
    private String lease = "10s";

    @AfterEach
    void killAll() {
        started.forEach(Wrapper::close);
        server.dropDatabase(database);
    }

    private Wrapper wrapper(String url, String node, String... more) throws IOException {
        List<String> args = new ArrayList<>(List.of("run", "--key", "job", "--lease", lease, "--node", node));
        args.addAll(Arrays.asList(more));
        Wrapper wrapper = Wrapper.start(Map.of("DATABASE_URL", url), args.toArray(String[]::new));
        started.add(wrapper);
        return wrapper;
    }

    private Wrapper shell(String node, String script) throws IOException {
        return wrapper(server.libpqUrl(database), node, "--connect-timeout", "2m", "--", "sh", "-c", script);
    }

    @Test
    void one_of_three_runs_the_command_and_another_takes_over_when_it_stops() throws Exception {
        lease = "4s";
        Wrapper first = shell("node-a", UNTIL_TERM);
        first.awaitErr("highlander: job: settling for ");
        first.awaitOut("up");
        Wrapper second = shell("node-b", UNTIL_TERM);
        second.awaitErr("highlander: job: standing by: node-a holds the key");
        Wrapper third = shell("node-c", UNTIL_TERM);
        third.awaitErr("highlander: job: standing by: node-a holds the key");
        second.signal("TERM");
        assertThat(second.await()).isEqualTo(143);
        assertThat(second.out()).isEmpty();

        first.signal("TERM");

        assertThat(first.await()).isEqualTo(143);
        third.awaitOut("up");
        assertThat(third.err())
                .as("what was left cleanly needs no settling")
                .noneMatch(line -> line.contains("settling"));
    }

    @Test
    @Tag("thorough")
    void the_exit_status_is_the_commands() throws Exception {
        lease = "4s";
        Wrapper run = shell("node-a", "exit 3");

        assertThat(run.await()).isEqualTo(3);
        assertThat(run.err()).last().isEqualTo("highlander: job: sh ended with status 3; the key is released");
    }

    @Test
    @Tag("thorough")
    void the_key_is_released_only_when_the_command_is_dead() throws Exception {
        Wrapper first = wrapper(server.url(database), "node-a", "--grace", "500ms", "--", "sh", "-c", IGNORES_TERM);
        String pid = first.awaitOut("up ").substring(3);
        Wrapper second = shell("node-b", "kill -0 " + pid + " && echo alive || echo gone");
        second.awaitErr("standing by");

        first.signal("TERM");

        assertThat(first.await()).isEqualTo(137);
        assertThat(second.await()).isZero();
        assertThat(second.out()).containsExactly("gone");
    }

    @Test
    @Tag("thorough")
    void an_outage_stops_the_command_and_it_is_back_after_the_outage() throws Exception {
        try (PostgresServer own = PostgresServer.start(18)) {
            // The timeout passes before the second start, and must not end the run.
            Wrapper run = wrapper(own.url(), "node-a", "--connect-timeout", "15s", "--", "sh", "-c", IGNORES_TERM);
            long first = Long.parseLong(run.awaitOut("up ").substring(3));
            ProcessHandle child = ProcessHandle.of(first).orElseThrow();

            own.stop(Shutdown.IMMEDIATE);

            run.awaitErr("highlander: job: lost the key, since the lock service is out of reach: stopping sh");
            run.awaitErr("highlander: job: sh is stopped; standing by");
            assertThat(child.isAlive()).isFalse();
            assertThat(run.awaitErr("[UNREACHABLE]"))
                    .startsWith("highlander: job: Postgres at jdbc:postgresql://127.0.0.1:" + own.port()
                            + "/postgres can't be" + " reached: ")
                    .contains("Check host, port and network; nodes keep trying.");

            own.startAgain();

            run.awaitErr("highlander: job: the lock service can be used again");
            run.awaitOutCount("up ", 2);
            assertThat(run.out().get(1)).isNotEqualTo(run.out().get(0));
            run.signal("TERM");
            assertThat(run.await()).isEqualTo(137);
        }
    }

    private Wrapper refused(String url, String limit) throws IOException {
        return wrapper(url, "node-a", "--connect-timeout", limit, "--", "echo", "up");
    }

    private String wrongPassword() {
        return "postgres://postgres:s3cret@127.0.0.1:" + server.port() + "/x";
    }

    @Test
    void a_refusal_ends_it_at_once_with_its_remedy_and_status78() throws Exception {
        Wrapper password = refused(wrongPassword(), "30s");
        Wrapper absent = refused(server.libpqUrl("no_such"), "30s");

        assertThat(password.await()).isEqualTo(78);
        assertThat(absent.await()).isEqualTo(78);

        assertThat(password.err()).last().asString().contains("Check user and password", "[AUTHENTICATION]");
        assertThat(absent.err()).last().asString().contains("Create the database", "[NO_DATABASE]");
        for (Wrapper wrapper : List.of(password, absent)) {
            assertThat(wrapper.out()).isEmpty();
            assertThat(wrapper.err()).noneMatch(line -> line.contains("s3cret"));
        }
    }

    @Test
    @Tag("thorough")
    void without_a_connect_timeout_a_refusal_is_told_once_and_contending_goes_on() throws Exception {
        lease = "1m"; // a slow attempt must not time out, which would add a line
        Wrapper run = refused(wrongPassword(), "0");

        assertThat(run.awaitErr("[AUTHENTICATION]")).contains("Check user and password");
        run.signal("TERM");

        assertThat(run.await()).isEqualTo(143);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).hasSize(1);
    }

    @Test
    @Tag("thorough")
    void a_server_that_is_not_there_ends_it_with_status69_after_the_connect_timeout() throws Exception {
        lease = "1m"; // a slow attempt must not time out, which would add a line
        Wrapper run = refused("postgres://127.0.0.1:1/x", "15s");

        assertThat(run.await()).isEqualTo(69);

        assertThat(run.out()).isEmpty();
        assertThat(run.err()).hasSize(2);
        assertThat(run.err().get(0)).contains("can't be reached", "[UNREACHABLE]");
        assertThat(run.err().get(1))
                .isEqualTo(
                        "highlander: job: gave up, since the lock service could not be used within 15 s [UNREACHABLE]."
                                + " Fix that, or give --connect-timeout more time, or 0 to try for ever.");
    }

    @Test
    @Tag("thorough")
    void a_server_that_says_nothing_ends_it_with_status69_too() throws Exception {
        lease = "4s";
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Wrapper run = refused("postgres://127.0.0.1:" + silent.getLocalPort() + "/x", "500ms");

            assertThat(run.await()).isEqualTo(69);
            assertThat(run.err())
                    .last()
                    .asString()
                    .startsWith("highlander: job: gave up, since the lock service could not");
        }
    }

    @Test
    @Tag("thorough")
    void a_node_with_another_lease_is_refused() throws Exception {
        Wrapper first = shell("node-a", UNTIL_TERM);
        first.awaitOut("up");

        Wrapper other = Wrapper.start(
                Map.of("DATABASE_URL", server.libpqUrl(database)),
                "run",
                "--key",
                "x",
                "--lease",
                "4s",
                "--",
                "echo",
                "up");
        started.add(other);

        assertThat(other.awaitErr("[LEASE_DIFFERS]"))
                .startsWith("highlander: x: Another node in this namespace has a lease of 10 s, and this one of 4 s");
        assertThat(other.out()).isEmpty();
    }

    private Wrapper status(String url, String... more) throws IOException {
        List<String> args = new ArrayList<>(List.of("status"));
        args.addAll(Arrays.asList(more));
        Wrapper wrapper = Wrapper.start(Map.of("HIGHLANDER_POSTGRES", url), args.toArray(String[]::new));
        started.add(wrapper);
        return wrapper;
    }

    @Test
    @Tag("thorough")
    void status_shows_who_holds_what_and_who_waits() throws Exception {
        String url = server.libpqUrl(database);
        Wrapper holder = shell("node-a", UNTIL_TERM);
        holder.awaitOut("up");
        Wrapper standby = shell("node-b", UNTIL_TERM);
        standby.awaitErr("standing by");

        Wrapper table = ask(PostgresRunTest::isComplete, "status");
        assertThat(table.await()).isZero();
        assertThat(table.out()).hasSize(2);
        assertThat(table.out().get(1)).matches("job +running +node-a +20..-..-..T..:..:..Z +[0-9]+ +127.0.0.1 +node-b");

        Wrapper json = ask(PostgresRunTest::isComplete, "status", "--json", "--key", "job");
        assertThat(json.await()).isZero();
        JsonNode row = JsonMapper.shared()
                .readTree(String.join("\n", json.out()))
                .get("keys")
                .get(0);
        assertThat(row.get("key").asString()).isEqualTo("job");
        assertThat(row.get("state").asString()).isEqualTo("running");
        assertThat(row.get("node").asString()).isEqualTo("node-a");
        assertThat(row.get("token").isIntegralNumber()).isTrue();
        assertThat(row.get("waiting").get(0).asString()).isEqualTo("node-b");

        assertThat(status(url, "--key", "other").await()).isEqualTo(1);

        Wrapper elsewhere = status(url, "--namespace", "other");
        assertThat(elsewhere.await()).isZero();
        assertThat(elsewhere.out()).hasSize(1);
        assertThat(elsewhere.err())
                .singleElement()
                .asString()
                .startsWith("highlander: no node holds a key in the namespace other. Asked: Postgres at ");
    }

    /** Whether both nodes have answered. */
    private static boolean isComplete(Wrapper status) {
        return status.out().toString().contains("running")
                && status.out().toString().contains("node-b");
    }

    private Wrapper command(String url, String... args) throws IOException {
        Wrapper wrapper = Wrapper.start(Map.of("DATABASE_URL", url), args);
        started.add(wrapper);
        return wrapper;
    }

    @Test
    @Tag("thorough")
    void history_shows_who_ran_it_and_how_it_ended_where_nodes_keep_a_ledger() throws Exception {
        String url = server.libpqUrl(database);
        Wrapper none = command(url, "history");
        assertThat(none.await()).isEqualTo(69);
        assertThat(none.err()).last().asString().contains("--ledger", "[NO_LEDGER]");
        Wrapper first = wrapper(url, "node-a", "--ledger", "--", "sh", "-c", UNTIL_TERM);
        first.awaitOut("up");
        first.signal("TERM");
        assertThat(first.await()).isEqualTo(143);

        Wrapper json = command(url, "history", "--json", "--key", "job");

        assertThat(json.await()).isZero();
        JsonNode terms =
                JsonMapper.shared().readTree(String.join("\n", json.out())).get("terms");
        assertThat(terms.size()).isEqualTo(1);
        assertThat(terms.get(0).get("node").asString()).isEqualTo("node-a");
        assertThat(terms.get(0).get("outcome").asString()).isEqualTo("clean");
        Wrapper table = command(url, "history");
        assertThat(table.await()).isZero();
        assertThat(table.out().get(0)).startsWith("KEY");
        assertThat(table.out().get(1)).startsWith("job").contains("node-a", "clean");
        Wrapper without = wrapper(url, "node-b", "--", "true");
        assertThat(without.await()).isEqualTo(78);
        assertThat(without.err()).last().asString().contains("[LEDGER_KEPT]");
    }

    /** Asks again if the machine is so busy that the node has not answered in time. */
    private Wrapper ask(Predicate<Wrapper> answered, String... args) throws Exception {
        Wrapper last = command(server.libpqUrl(database), args);
        int unused = last.await();
        for (int left = 20; !answered.test(last) && left > 0; left--) {
            last = command(server.libpqUrl(database), args);
            unused = last.await();
        }
        return last;
    }

    @Test
    @Tag("thorough")
    void without_a_ledger_a_drain_ends_with_the_process_and_says_so() throws Exception {
        Wrapper node = shell("node-a", UNTIL_TERM);
        node.awaitOut("up");

        Wrapper drain = ask(last -> !last.out().isEmpty(), "drain", "node-a");
        assertThat(drain.out()).containsExactly("node-a is drained.");
        assertThat(drain.err()).anyMatch(line -> line.contains("The drain ends when the node restarts"));
        node.awaitErr("was sent by the role postgres");

        Wrapper status = ask(last -> last.out().size() > 1, "status");
        assertThat(status.out()).last().asString().startsWith("The node node-a is drained since ");
    }

    @Test
    @Tag("thorough")
    void schema_prints_statements_that_make_the_ledger_and_may_be_executed_again() throws Exception {
        lease = "4s";
        Wrapper schema = command("", "schema", "--lease", "4s", "--grant-to", "postgres");
        assertThat(schema.await()).isZero();
        try (Connection admin = server.connect(database);
                Statement statement = admin.createStatement()) {
            for (int i = 0; i < 2; i++) {
                statement.execute(String.join("\n", schema.out()));
            }
        }
        Wrapper node = wrapper(server.libpqUrl(database), "node-a", "--ledger=public", "--", "true");

        assertThat(node.await()).isZero();
    }

    @Test
    @Tag("thorough")
    void schema_prints_the_table_of_job_records_or_of_output_alone_if_asked() throws Exception {
        Wrapper schema = command("", "schema", "--job-records", "--schema", "ops");

        assertThat(schema.await()).isZero();
        assertThat(schema.out())
                .filteredOn(line -> line.startsWith("create"))
                .containsExactly("create table if not exists \"ops\".\"highlander_jobs\" (");

        Wrapper output = command("", "schema", "--job-output", "--grant-to", "agent");
        assertThat(output.await()).isZero();
        assertThat(output.out())
                .filteredOn(line -> line.matches("(create|grant select).*"))
                .hasSize(2)
                .allMatch(line -> line.contains("highlander_outputs"));
    }

    @Test
    @Tag("thorough")
    void status_ends_with69_when_there_is_no_answer() throws Exception {
        Wrapper absent = status("postgres://postgres:s3cret@127.0.0.1:" + server.port() + "/x");

        assertThat(absent.await()).isEqualTo(69);
        assertThat(absent.out()).isEmpty();
        assertThat(absent.err())
                .singleElement()
                .asString()
                .startsWith("highlander: Postgres at jdbc:postgresql://127.0.0.1:" + server.port()
                        + "/x refused the log-in: ")
                .endsWith("Check user and password, and the server's pg_hba.conf. [AUTHENTICATION]")
                .doesNotContain("s3cret");
    }
}
