package dev.highlander.datadog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the {@link Shop} under Datadog's real agent, with the settings that link its traces to the sessions of a database.
 *
 * <p>By default, the agent calls its vendor and the addresses of cloud providers. So it runs with all of that switched off, prints its
 * traces, and has a network with only loopback. Creating that network needs root.
 */
@Tag("drills")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class DatadogIT {
    private static final List<String> ONLY_LOOPBACK =
            List.of("unshare", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh");

    private static final List<String> SWITCHED_OFF = List.of(
            "INSTRUMENTATION_TELEMETRY",
            "REMOTE_CONFIGURATION",
            "CRASHTRACKING",
            "CRASHTRACKING_ERRORS_INTAKE",
            "JMXFETCH",
            "RUNTIME_METRICS",
            "TRACE_HEALTH_METRICS",
            "TRACE_SERVICE_DISCOVERY",
            "FEATURE_FLAGS",
            "SYMBOL_DATABASE_UPLOAD",
            "CODE_ORIGIN_FOR_SPANS",
            "TRACE_STATS_COMPUTATION",
            "PROFILING",
            "APPSEC");

    private static final Pattern THREAD_OF_THE_LOCKS =
            Pattern.compile("\"thread.name\":\"(highlander-(postgres|jdbc|jobs)[^\"]*)");

    @Test
    void on_advisory_locks_only_the_work_is_traced_and_the_session_keeps_its_name() throws Exception {
        List<String> output = run("postgres");

        assertThat(output).contains(Shop.HOLDERS + "[shop-1]");
        assertOnlyWorkIsTraced(output);
    }

    @Test
    void on_sql_tables_only_the_work_is_traced() throws Exception {
        assertOnlyWorkIsTraced(run("jdbc"));
    }

    private static void assertOnlyWorkIsTraced(List<String> output) {
        List<String> traces =
                output.stream().filter(line -> line.startsWith("{\"traces\"")).toList();

        assertThat(traces).anyMatch(line -> line.contains("\"resource\":\"Work.bill\"") && line.contains("as billed"));
        assertThat(traces).anyMatch(line -> line.contains("as relayed"));
        assertThat(traces).anyMatch(line -> line.contains("as heard"));
        assertThat(THREAD_OF_THE_LOCKS.matcher(traces.toString()).results().map(found -> found.group(1)))
                .isEmpty();
    }

    private List<String> run(String locks) throws IOException, InterruptedException {
        List<String> command = JavaCommand.of(
                System.getProperty("java.class.path"),
                Shop.class,
                300,
                List.of("--highlander.locks=" + locks, "--highlander.node=shop-1", "--highlander.lease=8s"));
        command.add(1, "-javaagent:target/datadog/dd-java-agent.jar");
        command.addAll(0, ONLY_LOOPBACK);
        Path log = Files.createDirectories(Path.of("target", "drills")).resolve("datadog-" + locks + ".out");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        Map<String, String> variables = builder.environment();
        variables.keySet().removeIf(name -> name.startsWith("DD_"));
        SWITCHED_OFF.forEach(feature -> variables.put("DD_" + feature + "_ENABLED", "false"));
        variables.put("DD_WRITER_TYPE", "PrintingWriter");
        variables.put("DD_TRACE_AGENT_URL", "http://127.0.0.1:8126");
        variables.put("DD_DBM_PROPAGATION_MODE", "full");
        variables.put("DD_DBM_TRACE_PREPARED_STATEMENTS", "true");

        Process shop = builder.start();
        try {
            assertThat(shop.waitFor())
                    .as("the status of the application, see " + log)
                    .isZero();
        } finally {
            shop.destroyForcibly();
        }
        return Files.readAllLines(log);
    }
}
