package dev.highlander.compatibility;

import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.Ports;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The routes of {@code --http}, with the fields and metrics that they answer. */
@DisabledOnOs(OS.WINDOWS)
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class PromisedRoutesTest {
    private final SortedSet<String> lines = new TreeSet<>();
    private final HttpClient client = HttpClient.newHttpClient();
    private final String address = "127.0.0.1:" + Ports.take();

    @Test
    void probes_and_scrapers_get_the_same_answers(@TempDir Path directory) throws Exception {
        Process node = start("run", directory, "--key", "relay", "--", "cat");
        try {
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions() // until it listens
                    .until(() -> get("/ready").statusCode() == 200);
            List<String> routes = new ArrayList<>(List.of("/"));
            // The answer to an unknown route lists all others.
            Pattern.compile("/[\\w/-]+")
                    .matcher(get("/unknown").body())
                    .results()
                    .map(MatchResult::group)
                    .forEach(routes::add);
            for (String route : routes) {
                add("GET " + route, get(route));
            }
        } finally {
            node.destroy();
            node.waitFor();
        }
        Promises.in("routes.txt").areExactly(lines);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void an_agent_gives_the_same_answers(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("jobs.yaml"),
                "jobs: {report: {command: date, schedule: '@yearly', user: " + System.getProperty("user.name") + "}}");
        Process agent = start(
                "agent",
                directory.resolve("locks"),
                "--output-directory",
                directory.resolve("output").toString(),
                file.toString());
        try {
            JsonNode job = await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions() // until it listens
                    .until(
                            () -> new ObjectMapper()
                                    .readTree(get("/state").body())
                                    .at("/jobs/0"),
                            first -> first.hasNonNull("token") && first.has("schedule"));
            fields("GET /state has jobs[].", job);
            for (String route : List.of("/health", "/ready", "/state", "/metrics")) {
                add("GET " + route, get(route));
            }
        } finally {
            agent.destroy();
            agent.waitFor();
        }
        lines.removeIf(
                line -> line.startsWith("GET /metrics has ") && !line.contains("highlander_agent_")); // in metrics.txt
        Promises.in("agent-routes.txt").areExactly(lines);
    }

    private Process start(String command, Path directory, String... more) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> words = new ArrayList<>(List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        words.addAll(List.of("-cp", System.getProperty("java.class.path"), "dev.highlander.cli.Main"));
        words.addAll(List.of(command, "--local", "--directory", directory.toString(), "--http", address));
        words.addAll(List.of(more));
        ProcessBuilder builder = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", command + "-routes.log").toFile());
        builder.environment().keySet().removeIf(variable -> variable.startsWith("HIGHLANDER_"));
        return builder.start();
    }

    private HttpResponse<String> get(String route) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://" + address + route)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private void add(String request, HttpResponse<String> answer) {
        String type = answer.headers().firstValue("Content-Type").orElse("");
        lines.add(request + " answers " + answer.statusCode() + " " + type);
        if (type.contains("json")) {
            fields(request + " has ", new ObjectMapper().readTree(answer.body()));
        } else {
            answer.body()
                    .lines()
                    .filter(line -> line.startsWith("# TYPE "))
                    .forEach(line -> lines.add(request + " has " + line.substring("# TYPE ".length())));
        }
    }

    private void fields(String prefix, JsonNode object) {
        object.properties().forEach(field -> {
            lines.add(prefix + field.getKey());
            fields(prefix + field.getKey() + ".", field.getValue());
        });
    }
}
