package dev.highlander.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.twins.Twins;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares plain methods with singletons, in one web application on Postgres under OpenTelemetry's Java agent. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TwinsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final List<String> TWINS = List.of("plain", "single");

    private static Instance application;
    private static Connection gates;
    private static Path settings;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        gates = server.connect(database);
        execute("""
                create role clerk;
                create schema shop authorization clerk create table gate (who text primary key);
                insert into shop.gate values ('plain'), ('single'), ('request')
                """);
        gates.setAutoCommit(false);
        for (String who : List.of("single", "plain", "request")) {
            execute("savepoint " + who + "; select from shop.gate where who = '" + who + "' for update");
        }
        settings = Files.writeString(folder.resolve("settings.properties"), "reminder.cron=-");
        application = Instance.start(
                List.of(
                        "-javaagent:target/twins/opentelemetry-javaagent.jar",
                        "-Dotel.traces.exporter=console",
                        "-Dotel.metrics.exporter=none",
                        "-Dotel.logs.exporter=none",
                        "-Dotel.instrumentation.methods.include=" + Twins.class.getName() + "[send]",
                        // The other instrumentations only slow the start down.
                        "-Dotel.instrumentation.common.default-enabled=false",
                        "-Dotel.instrumentation.executors.enabled=true",
                        "-Dotel.instrumentation.jdbc.enabled=true",
                        "-Dotel.instrumentation.logback-mdc.enabled=true",
                        "-Dotel.instrumentation.methods.enabled=true",
                        "-Dotel.instrumentation.spring-scheduling.enabled=true",
                        "-cp",
                        System.getProperty("java.class.path") + File.pathSeparator
                                + "target/twins/spring-cloud-context.jar"),
                Twins.class,
                "twins",
                server.url(database),
                "--logging.pattern.console=%m [%X{trace_id}]%n",
                "--management.endpoints.web.exposure.include=health,refresh,scheduledtasks",
                "--spring.config.import=" + settings.toUri(),
                "--spring.datasource.hikari.schema=shop",
                "--spring.datasource.hikari.connection-init-sql=set role clerk",
                "--spring.lifecycle.timeout-per-shutdown-phase=20m",
                "--spring.sql.init.mode=never");
        application.awaitHealthy();
    }

    @AfterAll
    static void end() throws SQLException {
        if (application != null) {
            application.close();
            gates.close();
        }
    }

    @Test
    void both_run_in_the_same_surroundings() {
        assertBothSee("observation", "tasks.scheduled.execution");
        assertBothSee("mdc", "acme");
        assertBothSee("transaction", "serializable");
        assertBothSee("schema", "shop");
        assertBothSee("role", "clerk");
        assertBothSee("handler", "java.io.IOException");
    }

    @Test
    void each_has_one_span_with_its_name_and_its_trace_has_its_statements_and_its_error() throws IOException {
        for (String twin : TWINS) {
            String trace = traceOf(twin, "handler");

            assertThat(trace).as(twin).isNotEmpty().isEqualTo(traceOf(twin, "mdc"));
            assertThat(spans("INTERNAL"))
                    .filteredOn(span -> span.contains(trace))
                    .singleElement()
                    .asString()
                    .contains("Report." + twin + "'");
            assertThat(spans("CLIENT")).anyMatch(span -> span.contains(trace) && span.contains("current_role"));
        }
    }

    @Test
    void the_recipes_give_a_job_of_plain_java_a_trace() {
        assertThat(traceOf("recipe", "observation")).isNotEmpty();
        assertThat(awaitLine("recipe", "observation").group(1)).isEqualTo("recipe");
    }

    @Test
    void the_statements_of_highlander_make_no_spans() throws IOException {
        awaitLine("single", "handler");

        assertThat(spans("CLIENT"))
                .isNotEmpty()
                .noneMatch(span -> span.contains("highlander") || span.contains("pg_advisory"));
    }

    @Test
    void a_refresh_switches_both_on_and_off() throws Exception {
        refresh("* * * * * *");
        assertBothSee("refresh", "on");
        assertThat(tasks()).contains("Reminder.plain", "Reminder.single");

        refresh("-");
        assertThat(tasks()).doesNotContain("Reminder");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void the_web_server_shuts_down_in_order_while_both_go_on() throws Exception {
        assertBothSee("export", "begun");
        Future<String> request = inBackground(() -> application.http("GET", "/export", ""));
        awaitLine("request", "export");

        Future<?> ended = inBackground(() -> {
            application.drain();
            return null;
        });
        await().atMost(TIMEOUT).until(() -> !application.acceptsConnections());
        execute("rollback to request");
        assertThat(request.get()).isEqualTo("200 exported");
        execute("rollback to plain");
        awaitLine("plain", "shutdown");
        execute("rollback to single");

        ended.get();
        assertBothSee("shutdown", "pool open");
    }

    private static void assertBothSee(String aspect, String value) {
        TWINS.forEach(twin -> assertThat(awaitLine(twin, aspect).group(1))
                .as("%s %s", twin, aspect)
                .isEqualTo(value));
    }

    private static String traceOf(String who, String aspect) {
        return awaitLine(who, aspect).group(2);
    }

    private static MatchResult awaitLine(String who, String aspect) {
        Pattern line = Pattern.compile(who + " " + aspect + ": (.*) \\[(\\w*)]");
        return await(who + " " + aspect)
                .atMost(TIMEOUT)
                .until(() -> line.matcher(application.log()).results().findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private static List<String> spans(String kind) throws IOException {
        return application
                .log()
                .lines()
                .filter(line -> line.contains(kind + " [tracer:"))
                .toList();
    }

    private static void refresh(String cron) throws Exception {
        Files.writeString(settings, "reminder.cron=" + cron);
        assertThat(application.http("POST", "/actuator/refresh", "")).startsWith("200 ");
    }

    private static String tasks() throws Exception {
        return application.http("GET", "/actuator/scheduledtasks", "");
    }

    private static <T> Future<T> inBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    private static void execute(String sql) throws SQLException {
        try (Statement statement = gates.createStatement()) {
            statement.execute(sql);
        }
    }
}
