package dev.highlander.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.Ports;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An instance of the sample in a process of its own. */
final class Instance implements AutoCloseable {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final String name;
    private final int port;
    private final Process process;
    private final Path log;
    private volatile boolean ending;

    private Instance(String name, int port, Process process, Path log) {
        this.name = name;
        this.port = port;
        this.process = process;
        this.log = log;
    }

    static Instance start(Class<?> application, String name, String databaseUrl, String... settings)
            throws IOException {
        return start(List.of("-cp", System.getProperty("java.class.path")), application, name, databaseUrl, settings);
    }

    /** One that devtools restart when something in the directory {@code watched} changes. */
    static Instance startWithDevtools(
            Path watched, Class<?> application, String name, String databaseUrl, String... settings)
            throws IOException {
        Path devtools = Path.of("target", "devtools", "spring-boot-devtools.jar");
        assertThat(devtools).isRegularFile();
        List<String> words = new ArrayList<>(List.of(settings));
        words.add("--spring.devtools.restart.additional-paths=" + watched);
        return start(
                List.of("-cp", System.getProperty("java.class.path") + File.pathSeparator + devtools),
                application,
                name,
                databaseUrl,
                words.toArray(String[]::new));
    }

    /** {@code options} are for the JVM, and include the class path. */
    static Instance start(
            List<String> options, Class<?> application, String name, String databaseUrl, String... settings)
            throws IOException {
        int port = Ports.take();
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:MetaspaceSize=128m", "-Xmx160m"));
        words.addAll(options);
        words.add(application.getName());
        words.addAll(List.of("--highlander.node=" + name, "--highlander.lease=8s", "--server.port=" + port));
        words.addAll(List.of(settings));
        Path log = Files.createDirectories(Path.of("target", "drills")).resolve(name + ".out");
        ProcessBuilder builder =
                new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("SPRING_DATASOURCE_URL", databaseUrl);
        return new Instance(name, port, builder.start(), log);
    }

    String name() {
        return name;
    }

    /** Whether it was told to end, so that requests to it may fail. */
    boolean isEnding() {
        return ending;
    }

    /** Returns the status of the answer, a blank, and its body. */
    String http(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> answer = CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body();
    }

    boolean acceptsConnections() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    void awaitHealthy() {
        await().atMost(Duration.ofMinutes(10))
                .pollInterval(Duration.ofMillis(500))
                .failFast(name + " has ended, see " + log, () -> !process.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> http("GET", "/actuator/health", "").startsWith("200 "));
    }

    /** What it has written. */
    String log() throws IOException {
        return Files.readString(log);
    }

    /** As the machine does that runs out of memory. */
    void kill() throws InterruptedException {
        ending = true;
        process.destroyForcibly();
        assertThat(process.waitFor(10, TimeUnit.MINUTES)).isTrue();
    }

    /** As a hypervisor does, or a debugger: nothing of it goes on until it is thawed. */
    void freeze() throws IOException, InterruptedException {
        signal("STOP");
    }

    void thaw() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("env", "LC_ALL=C", "kill", "-" + name, Long.toString(process.pid())).start();
        assertThat(kill.waitFor()).isZero();
    }

    /** As a rolling deploy does; returns when it has ended by itself. */
    void drain() throws InterruptedException {
        ending = true;
        process.destroy();
        assertThat(process.waitFor(10, TimeUnit.MINUTES)).isTrue();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
