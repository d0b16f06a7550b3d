package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.report.ExplainReport;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.DatabaseUrl;
import dev.highlander.postgres.PostgresBounds;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.Listen;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a configuration guarantees is printed; one that can't keep what it is asked for is refused. */
class ExplainTest {
    private final Map<String, String> environment = new HashMap<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(String... args) {
        List<String> words = new ArrayList<>(List.of("explain"));
        words.addAll(Arrays.asList(args));
        return new Cli(environment, stream(out), stream(err)).run(words.toArray(String[]::new));
    }

    private static PrintStream stream(ByteArrayOutputStream to) {
        return new PrintStream(to, true, StandardCharsets.UTF_8);
    }

    private String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @CsvSource({
        "--lease=10s, 3 min 45 s",
        "--lease=400s, up to 8 min 20 s longer",
        "--outlast=40s, 50 s",
        "--outlast=0, reserve nothing"
    })
    void names_the_price_of_a_reservation(String option, String price) {
        assertThat(run(option)).isZero();

        assertThat(out()).contains(price).doesNotContain("--lease 200s");
    }

    @Test
    void prints_each_bound_from_the_actual_numbers_without_a_database() {
        environment.put("DATABASE_URL", "postgres://u:s3cret@db.example/app");

        assertThat(run("--lease", "3s", "--grace", "2s", "--node", "web-1", "--namespace", "shop"))
                .isZero();

        assertThat(err()).isEmpty();
        assertThat(out())
                .startsWith("Postgres at jdbc:postgresql://db.example:5432/app, namespace shop, node web-1")
                .contains("\nLease 3 s, grace 2 s.\n")
                .doesNotContain("s3cret")
                .contains("Never two; worst overlap 0 s.")
                .contains("It is stopped\n      its copy: told to stop; killed after 2 s\n      the next one: at once")
                .contains("Its process is killed\n      its copy: killed by the guard\n      the next one: 5.3 s")
                .contains("""
                        its copy: killed by the guard within 2.7 s of the last check
                              the next one: 5.4 s after the last check, if that was announced; else 9.2 s
                        """)
                .contains(
                        "It is cut off from the database\n      its copy: told to stop within 1.8 s of the last check,"
                                + " killed after 900 ms, dead within 3 s\n      the next one: 5.4 s after the last check")
                .contains(
                        "An outage of up to 900 ms",
                        "its copy: goes on if that is over within 900 ms; else told to stop",
                        "the next one: 5.3 s after the database can be reached again")
                .contains("1 connection for each 'highlander run'")
                .contains("1.7 statements a second of the node that runs it, 1.7 of one that stands by")
                .contains("A notification that announces each check", "at most 10 nodes")
                .contains("Up to 5 s from SIGTERM")
                .contains("Clock rates within 10 %");
    }

    @Test
    void with_lock_files_no_answer_loses_the_key(@TempDir Path directory) {
        assertThat(run("--local", "--directory", directory.toString(), "--connect"))
                .isZero();

        assertThat(out()).containsPattern("A question was answered after [0-9.]+ ms\\.\n");
    }

    @Test
    void as_json() {
        assertThat(run("--json")).isZero();

        JsonNode root = JsonMapper.shared().readTree(out());
        assertThat(root.get("neverTwo").asBoolean()).isTrue();
        assertThat(root.get("leaseMillis").asLong()).isEqualTo(10_000);
        assertThat(root.get("graceOnLossMillis").asLong()).isEqualTo(3_000);
        assertThat(root.get("longestStopMillis").asLong()).isEqualTo(15_000);
        JsonNode takeover = root.get("takeover");
        assertThat(takeover.get("cleanStopMillis").asLong()).isZero();
        assertThat(takeover.get("crashMillis").asLong()).isEqualTo(14_000);
        assertThat(takeover.get("hangMillis").asLong()).isEqualTo(27_000);
        assertThat(takeover.get("partitionMillis").asLong()).isEqualTo(27_000);
        assertThat(takeover.get("restartMillis").asLong()).isEqualTo(14_000);
        assertThat(takeover.get("promotionMillis").asLong()).isEqualTo(14_000);
        assertThat(root.get("announcedSilenceMillis").asLong()).isEqualTo(14_500);
        assertThat(root.get("cost").get("connections").asInt()).isEqualTo(1);
        assertThat(root.get("found").isNull()).isTrue();
    }

    @Test
    void quiet_heartbeats_leave_only_the_longer_takeover_and_are_refused_elsewhere() {
        assertThat(run("--quiet-heartbeats")).isZero();
        assertThat(out()).contains("the next one: 27 s after the last check\n").doesNotContain("announce");

        assertThat(run("--quiet-heartbeats", "--local")).isEqualTo(64);
        assertThat(err()).contains("--quiet-heartbeats has no meaning with --local");
    }

    @Test
    void what_is_killed_when_its_key_is_lost_has_no_grace_and_a_guard_that_listens_is_told() {
        environment.put("HIGHLANDER_ON_LOSS", "kill");
        assertThat(run("--stop-on-outage", "--lease", "3s", "--listen", "10.0.0.5:7000"))
                .as(err())
                .isZero();

        assertThat(out())
                .contains("its copy: killed within 1.8 s of the last check, dead within 3 s\n")
                .contains("its copy: killed at once\n")
                .contains(
                        "the next one: at once when that is dead (a few round trips), if it listens too; else 5.3 s\n")
                .contains("  Nobody refuses connections to 10.0.0.5:7000 on behalf of a guard that lives: ")
                .contains("A guard that is a small JVM, and answers other nodes at 10.0.0.5:7000.\n");
        out.reset();
        assertThat(run("--json", "--listen", "127.0.0.1:7000")).isZero();
        JsonNode root = JsonMapper.shared().readTree(out());
        assertThat(root.get("graceOnLossMillis").asLong()).isZero();
        assertThat(root.get("onLoss").asString()).isEqualTo("kill");
        assertThat(root.get("listen").asString()).isEqualTo("127.0.0.1:7000");
        out.reset();
        assertThat(run("--listen", "auto:7000")).isZero();
        assertThat(out()).contains("answers other nodes at port 7000 of the private address that leads to the lock");
    }

    @Test
    void on_one_machine_nothing_is_ever_taken_from_a_process_that_lives() {
        assertThat(run("--local")).isZero();

        assertThat(out())
                .startsWith("Lock files of this machine, namespace default, node ")
                .contains(
                        "Its process is frozen\n      its copy: goes on, and holds the key\n      the next one: never")
                .doesNotContain("Lease");
        out.reset();
        assertThat(run("--local", "--json")).isZero();
        JsonNode root = JsonMapper.shared().readTree(out());
        assertThat(root.get("leaseMillis").isNull()).isTrue();
        assertThat(root.get("takeover").get("hangMillis").isNull()).isTrue();
        assertThat(root.get("takeover").get("crashMillis").asLong()).isEqualTo(50);
        assertThat(root.get("startMillis").asLong()).isEqualTo(100);
    }

    @Test
    void of_a_cluster_the_quorum_decides_whether_there_can_be_two() {
        assertThat(run("--cluster", "c", "--quorum", "2", "--guard-by", "portable"))
                .as(err())
                .isZero();
        assertThat(out())
                .startsWith("The peer cluster c, namespace default, node ")
                .contains("all is well, none where too few nodes see each other.\n  Never two; worst overlap 0 s.\n")
                .contains("resumes with the old command: its guard kills it at once, and then finds and kills")
                .contains("It is cut off from the others\n      its copy: dead before the next one starts\n");
        out.reset();
        assertThat(run("--cluster", "c")).isZero();
        assertThat(out())
                .contains("Two copies are possible; worst overlap without bound: until a split heals. --quorum")
                .contains("its copy: goes on, until the split heals\n");
        out.reset();
        assertThat(run("--cluster", "c", "--json")).isZero();
        assertThat(JsonMapper.shared().readTree(out()).get("neverTwo").asBoolean())
                .isFalse();
        assertThat(run("--cluster", "c", "--takeover-within", "1s")).isEqualTo(64);
        assertThat(err()).startsWith("highlander: --takeover-within: ").contains("give a quicker --detection");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --takeover-within 27s                       | ''
            --takeover-within 24s                       | --takeover-within: 2.55 × lease 10 s + poll 1.5 s ≤ 24 s does not hold, since the left side is 27 s. Give a --lease of at most 8823ms, the same on all nodes.
            --takeover-within 24s --lease 8823ms        | ''
            --takeover-within 1s                        | --takeover-within: 2.55 × lease 10 s + poll 1.5 s ≤ 1 s does not hold, since the left side is 27 s. Give more time: the shortest lease, 500 ms, takes over within 1.7 s, the same on all nodes.
            --takeover-within 1s --local                | --takeover-within: here nobody takes over from a process that is frozen, however long. Leave it out, or keep the key in a database.
            --stop-within 15s                           | ''
            --stop-within 14s                           | --stop-within: grace 5 s + lease 10 s ≤ 14 s does not hold, since the left side is 15 s. Allow more time for a stop, or give a shorter --grace or --lease.
            --stop-within 24s --on-change x             | --stop-within: grace 5 s + scripts of --on-change 10 s + lease 10 s ≤ 24 s does not hold, since the left side is 25 s. Allow more time for a stop, or give a shorter --grace or --lease.
            --takeover-within 1s --jdbc jdbc:h2:x       | --takeover-within: 15.5 s until a silent node is given up ≤ 1 s does not hold. Allow more time, or give a shorter --lease.
            --stop-within 4s --local                    | --stop-within: grace 5 s ≤ 4 s does not hold, since the left side is 5 s. Allow more time for a stop, or give a shorter --grace.
            --local --listen 10.0.0.5:7000              | --listen has no meaning with --local: nodes on other machines don't share its lock files. Leave it out.
            --local --lease 5s                          | --lease has no meaning with --local, where a key can't be lost while its process lives. Leave it out.
            --connect                                   | Nothing says where keys are kept.
            """)
    void whatContradictsItselfIsRefusedWithTheInequalityThatDoesNotHold(String line, String expected) {
        int status = run(line.split(" "));

        if (expected.isEmpty()) {
            assertThat(status).as(err()).isZero();
        } else {
            assertThat(err()).startsWith("highlander: " + expected);
            assertThat(err().lines()).hasSize(1);
            assertThat(out()).isEmpty();
            assertThat(status).isEqualTo(64);
        }
    }

    @Test
    void a_round_trip_that_the_lease_has_no_room_for_is_refused() {
        Guarantee guarantee = new PostgresBounds(Lease.DEFAULT).guarantee(1);
        ExplainReport.Stop stop = new ExplainReport.Stop(Duration.ofSeconds(5), Duration.ZERO, false, "", Listen.OFF);
        Explanation texts = new Explanation(guarantee, stop.forLockService());
        ExplainReport explanation = new ExplainReport("x", "default", "n", stop, texts, null);
        assertThat(explanation.with(found(1_500)).broken(null, null)).isEmpty();
        assertThat(explanation.with(found(1_501)).broken(null, null))
                .singleElement()
                .asString()
                .startsWith("--lease: 2 × round trip 1.6 s ≤ 0.3 × lease 10 s does not hold");
    }

    @Test
    void the_numbers_are_those_of_the_lock_service_itself_for_the_hosts_of_the_url() {
        environment.put("DATABASE_URL", "postgres://u@one.example,two.example,three.example/app");
        Guarantee guarantee =
                PostgresLocks.guarantee(DatabaseUrl.parse(environment.get("DATABASE_URL")), Lease.DEFAULT);

        assertThat(run("--json")).isZero();

        JsonNode takeover = JsonMapper.shared().readTree(out()).get("takeover");
        Map.of(
                        "cleanStop", Mishap.CLEAN_STOP,
                        "crash", Mishap.CRASH,
                        "hang", Mishap.HANG,
                        "partition", Mishap.PARTITION,
                        "restart", Mishap.RESTART,
                        "outage", Mishap.OUTAGE,
                        "promotion", Mishap.PROMOTION)
                .forEach((name, mishap) -> assertThat(
                                takeover.get(name + "Millis").asLong())
                        .as(name)
                        .isEqualTo(guarantee
                                .bounds()
                                .takeoverAfter(mishap)
                                .orElseThrow()
                                .toMillis()));
        assertThat(takeover.get("promotionMillis").asLong()).isEqualTo(20_000);
    }

    @Test
    void a_setting_of_the_url_that_the_guarantee_has_no_room_for_is_refused() {
        environment.put("DATABASE_URL", "jdbc:postgresql://one.example,two.example/app?loginTimeout=5");

        assertThat(run()).isEqualTo(64);

        assertThat(err()).contains("loginTimeout 5 s ≥ 2 hosts × connectTimeout 3 s does not hold");
    }

    private static ExplainReport.Finding found(long millis) {
        return new ExplainReport.Finding("It is there.", Duration.ofMillis(millis));
    }

    @Test
    void where_it_is_told_to_connect_it_says_what_it_found() {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        try {
            environment.put("DATABASE_URL", server.libpqUrl(database));
            assertThat(run("--connect", "--lease", "20s")).as(err()).isZero();
            assertThat(out())
                    .contains("What was found\n  The lock service accepts this node.\n  A question was answered after ")
                    .contains("; one that takes 6 s counts as an outage.");

            assertThat(run("--ledger", "--lease", "20s")).isZero();
            assertThat(out()).contains("Lease 20 s (the ledger may allow other nodes a longer one; --connect asks it)");
            assertThat(run("--ledger", "--connect", "--lease", "22s")).as(err()).isZero(); // makes it
            assertThat(run("--ledger", "--connect", "--lease", "20s")).as(err()).isZero();
            assertThat(out())
                    .contains("Lease 20 s (other nodes: up to 22 s, says the ledger)")
                    .contains("the next one: 31.9 s after the last check, if that was announced; else 57.6 s")
                    .contains("the ledger tells it to a node that was not connected then")
                    .contains("The ledger on all nodes of the namespace; a node without it is refused.");
            assertThat(run("--ledger", "--connect", "--lease", "20s", "--takeover-within", "55s"))
                    .isEqualTo(64);
            assertThat(err()).contains("2.55 × lease 22 s, which the ledger allows other nodes, + poll 1.5 s ≤ 55 s");
            err.reset();

            environment.put("DATABASE_URL", server.libpqUrl("no_such"));
            assertThat(run("--connect")).isEqualTo(78);
            assertThat(err()).startsWith("highlander: Postgres at ").contains("[NO_DATABASE]");
            err.reset();

            environment.put("DATABASE_URL", "postgres://u@127.0.0.1:1/d");
            assertThat(run("--connect")).isEqualTo(69);
            assertThat(err()).contains("[UNREACHABLE]");
        } finally {
            server.dropDatabase(database);
        }
    }

    @Test
    void synchronous_heartbeats_are_not_announced_and_need_a_server_that_waits_for_a_standby() {
        assertThat(run("--synchronous-heartbeats")).isZero();
        assertThat(out()).contains("the next one: 27 s", "synchronous standbys").doesNotContain("announce");

        environment.put("DATABASE_URL", PostgresServer.shared(18).libpqUrl("postgres"));
        assertThat(run("--synchronous-heartbeats", "--connect")).isEqualTo(78);
        assertThat(err()).contains("[NOT_SYNCHRONOUS]");
    }
}
