package dev.highlander.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Namespace;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.testlog.LogOfFailures;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A job in another JVM gives 2 000 items to 8 workers, and is stopped long before their end. This JVM is the next holder. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "it sends SIGTERM")
final class ParallelItemsTest {
    enum Stop {
        STEP_DOWN,
        TIME_LIMIT,
        TERM,
        SILENT_DATABASE
    }

    @ParameterizedTest
    @EnumSource
    void no_item_runs_beside_the_next_holder_and_the_jvm_is_not_halted(Stop stop, @TempDir Path directory)
            throws Exception {
        String database = PostgresServer.shared(18).newDatabase();
        String url = PostgresServer.shared(18).url(database);
        Path log = directory.resolve("items");
        try (Nodes nodes = new Nodes();
                SilentProxy way = new SilentProxy(nodes.server.port());
                HikariDataSource pool = pool(url);
                Connection admin = nodes.server.connect(database)) {
            admin.createStatement()
                    .execute("create table item as select id, false as done from generate_series(1, 2000) id");
            Process holder = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Holder.class.getName(),
                            url.replace(":" + nodes.server.port(), ":" + way.port()),
                            stop.name())
                    .redirectOutput(log.toFile())
                    .redirectError(LogOfFailures.ofChild())
                    .start();
            try {
                await().atMost(Nodes.TIMEOUT)
                        .until(() -> Files.readAllLines(log).contains("ends"));
                CompletableFuture<List<String>> atTakeover = new CompletableFuture<>();
                CompletableFuture<Void> finished = new CompletableFuture<>();
                Highlander next = Highlander.with(nodes.open(builder(url))).whenStuck(WhenStuck.REPORT);
                try (Singleton job = next.start(next.jobs("orders", JobSpec.of("send", Schedule.oncePerTerm(), run -> {
                    atTakeover.complete(Files.readAllLines(log));
                    sendAll(run.term(), pool, 0, line -> {});
                    finished.complete(null);
                })))) {
                    if (stop == Stop.TERM) {
                        holder.toHandle().destroy();
                    } else if (stop == Stop.SILENT_DATABASE) {
                        way.fallSilent();
                    } else {
                        await().atMost(Nodes.TIMEOUT)
                                .until(() -> stop == Stop.STEP_DOWN
                                        || Files.readAllLines(log).contains("returned"));
                        holder.getOutputStream().write('\n');
                        holder.getOutputStream().flush();
                    }
                    assertThat(finished).succeedsWithin(Nodes.TIMEOUT);
                    assertThat(job.isRunning()).isTrue();
                }
                holder.getOutputStream().close();

                assertThat(holder.waitFor(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                assertThat(holder.exitValue()).isEqualTo(stop == Stop.TERM ? 143 : 0);
                List<String> lines = Files.readAllLines(log);
                assertThat(lines).isEqualTo(atTakeover.get()).endsWith("returned");
                assertThat(lines)
                        .filteredOn("begins"::equals)
                        .hasSizeLessThan(2000)
                        .hasSize(Collections.frequency(lines, "ends"));
                assertThat(openItems(pool)).isEmpty();
            } finally {
                holder.destroyForcibly();
            }
        }
    }

    private static PostgresLocks.Builder builder(String url) {
        return PostgresLocks.builder().url(url).namespace(new Namespace("shop")).lease(Nodes.LEASE);
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(8);
        pool.setMinimumIdle(0);
        return pool;
    }

    private static List<Integer> openItems(DataSource database) throws SQLException {
        List<Integer> ids = new ArrayList<>();
        try (Connection connection = database.getConnection();
                ResultSet rows = connection.createStatement().executeQuery("select id from item where not done")) {
            while (rows.next()) {
                ids.add(rows.getInt(1));
            }
        }
        return ids;
    }

    /** An item waits in the driver, where only a cancel or an abort of its connection ends it. */
    private static void sendAll(Term term, DataSource pool, int millis, Consumer<String> log) throws Exception {
        DataSource database = TermDataSource.of(pool);
        ExecutorService workers = Executors.newFixedThreadPool(8);
        try {
            term.forEach(openItems(database), workers, 8, id -> {
                log.accept("begins");
                try (Connection connection = database.getConnection();
                        Statement statement = connection.createStatement()) {
                    statement.execute("select pg_sleep(" + millis + " / 1000.0)");
                    statement.execute("update item set done = true where id = " + id);
                } finally {
                    log.accept("ends");
                }
            });
        } finally {
            log.accept("returned");
            workers.shutdown();
        }
    }

    /** Steps down at each line of its input, and exits at the end of it. */
    static final class Holder {
        public static void main(String[] args) throws Exception {
            DataSource pool = pool(args[0]);
            Highlander node = Highlander.with(builder(args[0]).connect()).outlast(Duration.ZERO);
            JobSpec job = JobSpec.of(
                            "send", Schedule.oncePerTerm(), run -> sendAll(run.term(), pool, 500, System.out::println))
                    .timeLimit(Duration.ofSeconds(Stop.valueOf(args[1]) == Stop.TIME_LIMIT ? 8 : 600));
            Singleton singleton = node.start(node.jobs("orders", job).shutdown(Shutdown.grace(Duration.ofSeconds(1))));
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            while (input.readLine() != null) {
                singleton.stepDown(Duration.ofMinutes(10));
            }
            System.exit(0);
        }
    }
}
