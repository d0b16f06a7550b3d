package dev.highlander.demo;

import dev.highlander.drills.Signals;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Postgres, three agents and {@code highlander page}, each a real process. Faults strike the agents. */
final class Stage implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Belongings belongings = new Belongings();
    private final List<String> launcher;
    private final List<String> nodes;
    private final Duration lease;
    private final String token = UUID.randomUUID().toString();
    private final int pagePort = Ports.take();
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, SilentProxy> wires = new HashMap<>();
    private final Map<String, Process> processes = new ConcurrentHashMap<>();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private @Nullable PostgresServer server;
    private @Nullable Path folder;

    /** The faults that a node can suffer. */
    enum Mishap {
        KILL,
        FREEZE,
        CUT
    }

    /** Starts nothing yet. {@code launcher} has the words that start {@code highlander}. */
    Stage(List<String> launcher, List<String> nodes, Duration lease) {
        this.launcher = launcher;
        this.nodes = nodes;
        this.lease = lease;
    }

    /** Starts all processes, and returns when the page answers. {@code jobs} is the part of a job file below {@code jobs:}. */
    void open(String jobs) throws IOException, InterruptedException {
        folder = belongings.keep(Files.createTempDirectory("highlander-demo-"));
        server = belongings.keep(PostgresServer.start(18));
        write(jobs);
        Files.setPosixFilePermissions(
                Files.writeString(folder.resolve("token"), token), PosixFilePermissions.fromString("rw-------"));
        for (String node : nodes) {
            wires.put(node, belongings.keep(new SilentProxy(server.port())));
            ports.put(node, Ports.take());
            startAgent(node);
        }
        startPage();
    }

    private void write(String jobs) throws IOException {
        String defaults = "defaults: {user: '%s', working-directory: '%s', grace: 1s}\njobs:\n"
                .formatted(System.getProperty("user.name"), folder);
        Files.writeString(file("jobs.yaml"), defaults + jobs.indent(2));
    }

    /** Gives all agents other jobs. */
    void reload(String jobs) throws IOException {
        write(jobs);
        nodes.forEach(node -> Signals.send("HUP", process(node).pid()));
    }

    List<String> nodes() {
        return nodes;
    }

    String token() {
        return token;
    }

    PostgresServer server() {
        return Objects.requireNonNull(server);
    }

    /** The address of {@code highlander page}, which has control. */
    URI page() {
        return URI.create("http://127.0.0.1:" + pagePort + "/");
    }

    /** The address of an agent's own page, which is read-only. */
    URI page(String node) {
        return URI.create("http://127.0.0.1:" + ports.get(node) + "/");
    }

    private Path file(String name) {
        return Objects.requireNonNull(folder).resolve(name);
    }

    private void startAgent(String node) throws IOException {
        int port = Objects.requireNonNull(wires.get(node)).port();
        start(
                node,
                server().url(port),
                "agent",
                "--node",
                node,
                "--ledger",
                "--lease",
                lease.toMillis() + "ms",
                "--http",
                String.valueOf(ports.get(node)),
                file("jobs.yaml").toString());
    }

    void startPage() throws IOException, InterruptedException {
        start(
                "",
                server().url(),
                "page",
                "--http",
                "" + pagePort,
                "--control",
                "--token-file",
                file("token").toString());
        await("the page", _ -> true);
    }

    void killPage() {
        kill(process(""));
    }

    private void start(String name, String url, String... words) throws IOException {
        String own = name.isEmpty() ? "page" : "agent-" + nodes.indexOf(name);
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.concat(launcher.stream(), Stream.of(words)).toList())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(file(own + ".log").toFile()));
        // A user's own settings must not lead these processes to another lock service.
        builder.environment().keySet().removeIf(variable -> variable.matches("HIGHLANDER_(?!JAVA_).*"));
        builder.environment()
                .putAll(Map.of(
                        "HIGHLANDER_LOCKS",
                        url,
                        "HIGHLANDER_CONFIG",
                        "/dev/null",
                        "HIGHLANDER_OUTPUT_DIRECTORY",
                        file(own).toString()));
        Process process = builder.start();
        processes.put(name, process);
        AutoCloseable _ = belongings.keep(() -> kill(process));
    }

    private static void kill(Process process) {
        process.destroyForcibly().onExit().join();
    }

    private Process process(String name) {
        return Objects.requireNonNull(processes.get(name), name);
    }

    void strike(String node, Mishap mishap) {
        switch (mishap) {
            case KILL -> kill(process(node));
            case FREEZE -> Signals.send("STOP", process(node).pid());
            case CUT -> Objects.requireNonNull(wires.get(node)).silence(true, true);
        }
    }

    void heal(String node, Mishap mishap) throws IOException {
        switch (mishap) {
            case KILL -> startAgent(node);
            case FREEZE -> Signals.send("CONT", process(node).pid());
            case CUT -> Objects.requireNonNull(wires.get(node)).heal();
        }
    }

    /** Waits for an answer of {@code api/state} that is {@code wanted}, and returns its JSON. */
    String await(String what, Predicate<String> wanted) throws IOException, InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - end < 0
                && processes.values().stream().anyMatch(Process::isAlive)
                && process("").isAlive()) {
            try {
                HttpResponse<String> state = client.send(
                        HttpRequest.newBuilder(page().resolve("api/state")).build(), BodyHandlers.ofString());
                if (state.statusCode() == 200 && wanted.test(state.body())) {
                    return state.body();
                }
            } catch (ConnectException _) {
                // The page is still starting.
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
        throw new IOException("Timed out while waiting for " + what + ".\n" + Files.readString(file("page.log"))
                + Files.readString(file("agent-0.log")));
    }

    /** Waits until each node is up, and the given number of keys is running or idle. */
    void awaitCalm(int keys) throws IOException, InterruptedException {
        await(
                "the agents",
                state -> count(state, "\"key\":\"[^\"]*\",\"state\":\"(running|idle)\"") == keys
                        && count(state, "\"state\":\"up\"") == nodes.size());
    }

    private static long count(String text, String pattern) {
        return Pattern.compile(pattern).matcher(text).results().count();
    }

    /** Sends a request through the page's API. {@code name} must need no escape in JSON. */
    HttpResponse<String> request(String action, String name) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(page().resolve("api/request"))
                .header("Highlander-Token", token)
                .POST(BodyPublishers.ofString("{\"action\":\"" + action + "\",\"name\":\"" + name + "\"}"))
                .build();
        return client.send(request, BodyHandlers.ofString());
    }

    @Override
    public void close() {
        belongings.close();
    }
}
