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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a configuration guarantees is printed; one that can't keep what it is asked for is refused. */
@Tag("slow")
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

    /** Leaves out the warning of a system without a guard, which {@link WindowsTest} checks. */
    private String err() {
        return err.toString(StandardCharsets.UTF_8).replaceAll("highlander: .* has no guard.*\\R", "");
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
    void names_no_version_and_names_each_time_as_the_manual_does() {
        environment.put("DATABASE_URL", "postgres://db.example/app");

        assertThat(run()).isZero();

        assertThat(out())
                .doesNotContain("older than")
                .containsPattern("after a lost key .* 40 s")
                .containsPattern("JVM halts .* 43 s");
    }

    @Test
    void prints_each_bound_from_the_actual_numbers_without_a_database() {
        environment.put("DATABASE_URL", "postgres://u:s3cret@db.example/app");

        assertThat(run("--lease", "3s", "--grace", "2s", "--node", "web-1", "--namespace", "shop"))
                .isZero();

        assertThat(err()).isEmpty();
        assertThat(out())
                .startsWith("Postgres at jdbc:postgresql://db.example:5432/app, namespace shop, node web-1")
                .contains("\nThe lease is 3 s.", "\nThe grace is 2 s.")
                .doesNotContain("s3cret")
                .contains("Two copies never run at once, except for a moment after a freeze.")
                .contains("killed if it still runs after 2 s.\n      Takeover: as soon as")
                .contains("is killed.\n      Old copy: killed by the guard at once.\n      Takeover: 5.3 s.")
                .contains("""
                        Old copy: killed by the guard within 2.7 s of the last heartbeat.
                              Takeover: 9.2 s after the last heartbeat, but usually within 5.4 s.
                        """)
                .contains("Old copy: told to stop within 1.8 s of the last heartbeat, and killed 900 ms later.")
                .contains(
                        "An outage of up to 900 ms",
                        "Old copy: keeps running if the outage ends within 900 ms. Otherwise it is told to stop",
                        "Takeover: 5.3 s after the database is reachable again")
                .contains("opens 1 connection", "1.7 statements a second, and each standby 1.7", "at most 10 nodes")
                .containsPattern("Termination period +5 s +28 s +36 s")
                .contains("within 10 %");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--listen=auto",
                "--local",
                "--cluster=c",
                "--cluster=c --quorum=2",
                "--jdbc=jdbc:h2:x --listen=auto",
                "--locks=redis://127.0.0.1:1",
                "--takeover-within=5s --stop-within=5s"
            })
    void the_text_is_ascii_without_formulas(String options) {
        run(options.split(" "));

        assertThat(out() + err())
                .contains("akeover")
                .matches("\\p{ASCII}+")
                .doesNotContain("; else", " + ", "not hold");
    }

    @Test
    void takes_all_options_of_run() {
        assertThat(CommandSpec.forAnnotatedObject(new ExplainCommand())
                        .optionsMap()
                        .keySet())
                .containsAll(CommandSpec.forAnnotatedObject(new RunCommand())
                        .optionsMap()
                        .keySet());
        assertThat(run("--key=a", "--once-per=1h", "--time-limit=1m", "--quiet", "--address=http://a:1"))
                .as(err())
                .isZero();
        assertThat(run("--once-per=1h", "--restart=always")).isEqualTo(64);
    }

    @Test
    void with_lock_files_no_answer_loses_the_key(@TempDir Path directory) {
        assertThat(run("--local", "--directory", directory.toString(), "--connect"))
                .isZero();

        assertThat(out()).containsPattern("It answered in [0-9.]+ ms\\.\\R");
    }

    @Test
    void the_explanation_can_be_printed_as_json() {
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

    /** The seconds are those of the table's rows: kill, freeze, stop, stop after a loss, halt and termination. */
    @ParameterizedTest
    @CsvSource({
        "--lease=10s, loop, 14 27 5 3 3 15",
        "--lease=10s, component, 64 77 25 40 43 35",
        "--lease=10s, run, 239 252 30 3 3 43",
        "--outlast=20s, component, 39 52 25 20 23 35",
        "--outlast=0, component, 14 27 25 3 3 35",
        "--stop-on-outage, component, 14 27 25 3 3 35",
        "--lease=60s, component, 151 229 25 40 78 85",
        "--lease=200s, component, 251 511 25 25 60 225",
        "--local, component, 0 - 25 - - 25"
    })
    void each_kind_of_work_has_its_own_times(String option, String kind, String seconds) {
        assertThat(run("--json", option)).isZero();

        assertThat(JsonMapper.shared().readTree(out()).get("kinds").get(kind).values())
                .map(time -> time.isNull() ? "-" : Long.toString(time.asLong() / 1000))
                .containsExactly(seconds.split(" "));
    }

    @Test
    void quiet_heartbeats_leave_only_the_longer_takeover_and_are_refused_elsewhere() {
        assertThat(run("--quiet-heartbeats")).isZero();
        assertThat(out()).contains("Takeover: 27 s after the last heartbeat.\n").doesNotContain("usually");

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
                .contains("Old copy: killed within 1.8 s of the last heartbeat.\n")
                .contains("Old copy: killed at once.\n")
                .contains("Takeover: at once if the next node has --listen too, and otherwise 5.3 s.\n")
                .contains("No firewall or proxy may refuse connections to 10.0.0.5:7000")
                .contains("The guard is a small JVM, which answers other nodes at 10.0.0.5:7000.\n");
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
                .contains("is frozen.\n      Old copy: keeps running, and keeps the key.\n      Takeover: none")
                .doesNotContain("lease");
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
                .contains("fewer nodes than the quorum.\n  Two copies never run at once")
                .contains("then kills it at once, followed by")
                .contains("cut off from the others.\n      Old copy: stopped before the next copy starts.\n");
        out.reset();
        assertThat(run("--cluster", "c")).isZero();
        assertThat(out())
                .contains("Two copies can run at once for an unlimited time, until a split heals. Set --quorum")
                .contains("Old copy: keeps running until the split heals.\n");
        out.reset();
        assertThat(run("--cluster", "c", "--json")).isZero();
        assertThat(JsonMapper.shared().readTree(out()).get("neverTwo").asBoolean())
                .isFalse();
        assertThat(run("--cluster", "c", "--takeover-within", "1s")).isEqualTo(64);
        assertThat(err()).startsWith("highlander: --takeover-within: ").contains("set a quicker --detection");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --takeover-within 27s                       | ''
            --takeover-within 24s                       | --takeover-within: A takeover can take 27 s, but you allow 24 s. Set --lease 8s on all nodes.
            --takeover-within 24s --lease 8s            | ''
            --takeover-within 1s                        | --takeover-within: A takeover can take 27 s, but you allow 1 s. Allow more time, because even the shortest lease, 500 ms, needs 1.7 s.
            --takeover-within 1s --local                | --takeover-within: With this lock service, no node ever takes over from a frozen process.
            --stop-within 15s                           | ''
            --stop-within 14s                           | --stop-within: A shutdown can take 15 s, but you allow 14 s. Allow more time, or shorten --grace or --lease.
            --stop-within 24s --on-change x             | --stop-within: A shutdown can take 25 s, but you allow 24 s. Allow more time, or shorten --grace or --lease. The scripts of --on-change can take 10 s
            --takeover-within 1s --jdbc jdbc:h2:x       | --takeover-within: A takeover can take 15.5 s, but you allow 1 s. Allow more time, or set a shorter --lease.
            --stop-within 4s --local                    | --stop-within: A shutdown can take 5 s, but you allow 4 s. Allow more time, or shorten --grace.
            --local --listen 10.0.0.5:7000              | --listen has no meaning with --local: nodes on other machines don't share its lock files. Leave it out.
            --local --lease 5s                          | --lease has no meaning with --local, where a key can't be lost while its process lives. Leave it out.
            --connect                                   | No lock service is configured.
            """)
    void a_limit_that_can_be_exceeded_is_refused_with_a_remedy(String line, String expected) {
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
                .startsWith("--lease: The lock service took 1.6 s to answer, and 3 s counts as an outage");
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

        assertThat(err()).contains("loginTimeout 5 s is too short for 2 hosts with connectTimeout 3 s");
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
                    .contains("Connection test\n  The lock service accepts this node.\n  It answered in ")
                    .contains("A delay of 6 s would count as an outage.");

            assertThat(run("--ledger", "--lease", "20s")).isZero();
            assertThat(out()).contains("The lease is 20 s (the ledger may allow other nodes a longer one");
            assertThat(run("--ledger", "--connect", "--lease", "22s")).as(err()).isZero(); // makes it
            assertThat(run("--ledger", "--connect", "--lease", "20s")).as(err()).isZero();
            assertThat(out())
                    .contains("The lease is 20 s (the ledger allows other nodes up to 22 s)")
                    .contains("Takeover: 57.6 s after the last heartbeat, but usually within 31.9 s")
                    .contains("Takeover: as soon as the old copy has ended.")
                    .contains("All nodes of the namespace need --ledger.");
            assertThat(run("--ledger", "--connect", "--lease", "20s", "--takeover-within", "55s"))
                    .isEqualTo(64);
            assertThat(err()).contains("can take 57.6 s, but you allow 55 s", "longest lease counts, which is 22 s");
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
        assertThat(out()).contains("Takeover: 27 s", "synchronous standbys").doesNotContain("usually");

        environment.put("DATABASE_URL", PostgresServer.shared(18).libpqUrl("postgres"));
        assertThat(run("--synchronous-heartbeats", "--connect")).isEqualTo(78);
        assertThat(err()).contains("[NOT_SYNCHRONOUS]");
    }

    @Test
    void a_setting_in_a_url_of_libpq_is_refused_in_one_line() {
        assertThat(run("--locks=postgres://u@127.0.0.1:1/d?ledger=true")).isEqualTo(64);

        assertThat(err().lines()).singleElement().asString().contains("outside the URL");
    }
}
