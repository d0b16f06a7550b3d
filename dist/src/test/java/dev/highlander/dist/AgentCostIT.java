package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Prints the connections, memory and time of a stop of three agents. Half of the jobs are daemons, and half run every minute. */
@EnabledOnOs(OS.LINUX)
@Tag("drills")
class AgentCostIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @ParameterizedTest
    @ValueSource(ints = {200, 1000})
    void three_agents_take_two_connections_each_and_little_memory(int jobs) throws Exception {
        List<Process> agents = new ArrayList<>();
        try (Packaged packaged = Packaged.warm();
                PostgresServer server = PostgresServer.start(18)) {
            StringBuilder yaml =
                    new StringBuilder("defaults: {user: " + System.getProperty("user.name") + "}\njobs:\n");
            for (int i = 0; i < jobs / 2; i++) {
                yaml.append("  daemon-" + i + ": {shell: 'echo up; exec sleep 3600', restart: always}\n");
                yaml.append("  job-" + i + ": {shell: 'echo ran', schedule: '* * * * *'}\n");
            }
            Files.writeString(packaged.directory().resolve("jobs.yaml"), yaml);
            Path log = Files.createFile(packaged.directory().resolve("log"));
            for (String node : List.of("a", "b", "c")) {
                List<String> words = new ArrayList<>(List.of(packaged.launcher().toString(), "agent", "jobs.yaml"));
                words.addAll(List.of("--node", node, "--output-directory", node, "--http", "0"));
                agents.add(packaged.with("DATABASE_URL", server.libpqUrl("postgres"))
                        .builder(words)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start());
            }
            Map<String, Long> connections = new TreeMap<>();
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
                noteMost(connections, server);
                return count(log, ": the run has succeeded") >= jobs / 2 && count(log, ": up") >= jobs / 2;
            });
            assertThat(count(log, ": up")).as("starts of daemons").isEqualTo(jobs / 2);
            List<Long> megabytes = new ArrayList<>();
            List<Long> daemons = new ArrayList<>();
            for (Process agent : agents) {
                megabytes.add(peakKilobytes(agent) / 1024);
                daemons.add(agent.children().count() - 1); // without the guard
            }

            long beganNanos = System.nanoTime();
            agents.forEach(Process::destroy);
            for (Process agent : agents) {
                assertThat(agent.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            }
            System.out.printf(
                    Locale.ROOT,
                    "%d jobs: daemons %s, connections %s, peak memory %s MB, stop %.1f s%n",
                    jobs,
                    daemons,
                    connections,
                    megabytes,
                    (System.nanoTime() - beganNanos) / 1e9);

            assertThat(connections.values()).hasSameSizeAs(agents).allMatch(each -> each <= 2);
            assertThat(megabytes).allMatch(each -> each <= 150L * jobs / 200);
        } finally {
            agents.forEach(Process::destroyForcibly);
        }
    }

    private static long count(Path log, String text) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.contains(text))
                .count();
    }

    private static void noteMost(Map<String, Long> connections, PostgresServer server) throws SQLException {
        try (Connection connection = server.connect("template1");
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("select right(application_name, 1), count(*) from pg_stat_activity"
                                + " where datname = 'postgres' and application_name <> '' group by 1")) {
            while (rows.next()) {
                connections.merge(rows.getString(1), rows.getLong(2), Math::max);
            }
        }
    }

    private static long peakKilobytes(Process agent) throws IOException {
        String status = Files.readString(Path.of("/proc/" + agent.pid() + "/status"));
        return Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1"));
    }
}
