package dev.highlander.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.Standstill;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.job.JobStatus;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord;
import dev.highlander.lock.Key;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.DatabaseUrl;
import dev.highlander.postgres.LedgerTerm;
import dev.highlander.postgres.PostgresLedger;
import dev.highlander.spi.OutputStore;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.spring.HighlanderSchedulingAutoConfiguration;
import dev.highlander.upgrade.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Databases that the real releases have written open whole. The first lines of each file in {@code dumps} say how it was made. Never
 * change these files.
 */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
class ReleasedDumpsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String RELAY = "caf\u00e9 relay";
    private static final String PAUSED = "backup-paused";

    enum Service {
        LEDGER,
        TABLES;

        LockSettings in(Database database) {
            return this == LEDGER
                    ? LockSettings.of(database.url()).set("ledger", "true")
                    : LockSettings.of("tables:" + database.url());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.1.0, LEDGER, 4294968170",
        "0.2.0, LEDGER, 4294968148",
        "0.3.0, LEDGER, 4294968160",
        "0.2.0, TABLES, 15778369079380",
        "0.3.0, TABLES, 15778368975420"
    })
    void tokens_go_on_rising(String release, Service service, long stored) throws Exception {
        try (Database database = restore(release)) {
            if (service == Service.TABLES) {
                // These tokens follow the clock, so only a token from the future shows that the row is read.
                database.execute("update highlander_key set token = token * 10");
            }
            try (Highlander node = connect(service, database, "node-c")) {
                CompletableFuture<Term> next = new CompletableFuture<>();

                node.run(RELAY, next::complete);

                assertThat(next).succeedsWithin(TIMEOUT);
                assertThat(next.get().token()).isGreaterThan(stored);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0"})
    void the_ledger_shows_its_terms(String release) throws Exception {
        try (Database database = restore(release)) {
            List<LedgerTerm> terms = PostgresLedger.history(
                    DatabaseUrl.parse(database.url()), Namespace.DEFAULT, Optional.of(Key.of(RELAY)), 10);

            assertThat(terms).extracting(LedgerTerm::node).containsExactly("node-b", "node-\u00e4");
        }
    }

    @ParameterizedTest
    @CsvSource({"0.2.0, LEDGER", "0.3.0, LEDGER", "0.2.0, TABLES", "0.3.0, TABLES"})
    void a_pause_and_a_drain_stay_in_force_until_they_are_ended(String release, Service service) throws Exception {
        try (Database database = restore(release);
                Highlander node = connect(service, database, "node-c");
                Highlander drained = connect(service, database, "web-1")) {
            Singleton paused = node.run(PAUSED, term -> new CountDownLatch(1).await());
            Singleton relay = drained.run(RELAY, term -> new CountDownLatch(1).await());

            assertThat(awaitStandstill(paused).kind()).isEqualTo(Standstill.Kind.KEY);
            assertThat(awaitStandstill(relay).kind()).isEqualTo(Standstill.Kind.NODE);
            assertThat(List.of(paused, relay)).noneMatch(Singleton::isRunning);

            end(node, Request.resume(PAUSED), paused);
            end(node, Request.undrain("web-1"), relay);
        }
    }

    private static Standstill awaitStandstill(Singleton singleton) {
        return await().atMost(TIMEOUT)
                .until(singleton::standstill, Optional::isPresent)
                .orElseThrow();
    }

    private static void end(Highlander node, Request request, Singleton singleton) throws InterruptedException {
        await().atMost(TIMEOUT)
                .ignoreExceptions() // while the node connects again after a pause of the machine
                .until(() -> node.request(request).lasting());
        assertThat(singleton.awaitRunning(TIMEOUT)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"LEDGER, 2020-01-01T00:00:00Z", "TABLES, 2021-01-01T00:00:00Z"})
    void the_record_and_the_output_of_a_job_are_read(Service service, Instant tick) throws Exception {
        try (Database database = restore("0.3.0");
                Highlander node = connect(service, database, "node-c")) {
            LastOutput output = await().atMost(TIMEOUT)
                    .ignoreExceptions() // until the node has connected
                    .until(
                            () -> LastOutput.read(
                                    OutputStore.beside(node.locks().jobRecords())
                                            .orElseThrow(),
                                    Key.of("export")),
                            Optional::isPresent)
                    .orElseThrow();

            assertThat(output.bytes()).asString(UTF_8).isEqualTo("exported\n");
            assertThat(JobStatus.allOf(service.in(database)))
                    .filteredOn(job -> job.name().equals("export"))
                    .flatExtracting(JobStatus::history)
                    .singleElement()
                    .returns(tick, RunRecord::tick)
                    .returns(RunRecord.Outcome.SUCCEEDED, RunRecord::outcome);
        }
    }

    /** Its tick is due once a year, so it runs only if the database says that the latest tick was missed. */
    @EnableScheduling
    static class Reports {
        private final CompletableFuture<Run> ran = new CompletableFuture<>();

        @ClusterSingleton(value = "reports", catchUp = true)
        @Scheduled(cron = "0 0 0 1 1 *", zone = "UTC")
        void yearly(Run run) {
            ran.complete(run);
        }
    }

    /** The first dump has the last tick only in {@code highlander_ticks}, and the second also in the job's record. */
    @ParameterizedTest
    @ValueSource(strings = {"0.2.0", "0.3.0"})
    void a_job_catches_up_from_its_stored_tick(String release) throws Exception {
        try (Database database = restore(release);
                AnnotationConfigApplicationContext application = new AnnotationConfigApplicationContext()) {
            Map<String, Object> properties = Map.of(
                    "highlander.postgres.url", database.url(),
                    "highlander.postgres.ledger", "true",
                    "highlander.when-stuck", "report");
            application.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
            application.register(
                    HighlanderSchedulingAutoConfiguration.class, HighlanderAutoConfiguration.class, Reports.class);

            application.refresh();

            assertThat(application.getBean(Reports.class).ran).succeedsWithin(TIMEOUT);
        }
    }

    /** The first dump has the success only in {@code highlander_runs}, and the second also in the job's record. */
    @ParameterizedTest
    @ValueSource(strings = {"0.2.0", "0.3.0"})
    void a_command_is_skipped_after_its_stored_success(String release, @TempDir Path directory) throws Exception {
        Path ran = directory.resolve("ran");
        Path log = directory.resolve("log");
        try (Database database = restore(release)) {
            ProcessBuilder command = Version.present()
                    .command(List.of(
                            "run",
                            "--key",
                            "backup",
                            "--ledger",
                            "--once-per",
                            "36500d",
                            "--connect-timeout",
                            "0",
                            "--",
                            "touch",
                            ran.toString()));
            command.environment().put("HIGHLANDER_LOCKS", database.url());
            Process process = command.redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                assertThat(process.onExit()).succeedsWithin(TIMEOUT);
            } finally {
                process.destroyForcibly();
            }

            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
            assertThat(ran).doesNotExist();
        }
    }

    private static Database restore(String release) throws Exception {
        Database database = new Database();
        database.execute(Files.readString(Path.of("src/test/resources/dumps", release + ".sql")));
        return database;
    }

    private static Highlander connect(Service service, Database database, String node) {
        return Highlander.connect(service.in(database).node(Node.named(node))).whenStuck(WhenStuck.REPORT);
    }
}
