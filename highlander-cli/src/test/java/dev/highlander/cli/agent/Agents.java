package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.InProcess;
import dev.highlander.cli.Wrapper;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Agents in processes of their own, with one job file. Their keys are in lock files, unless a test names a database. */
public abstract class Agents {
    /** The build may run under nohup. */
    public static final List<String> WITH_HUP = List.of("env", "--default-signal=HUP");

    @TempDir
    protected Path directory;

    private final List<Wrapper> started = new CopyOnWriteArrayList<>();
    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    final void useLockFiles() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createDirectory(
                directory.resolve("locks"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        variables.put("HIGHLANDER_LOCAL", "true");
        variables.put("HIGHLANDER_DIRECTORY", directory.resolve("locks").toString());
    }

    protected final void usePostgres(String lease) {
        PostgresServer server = PostgresServer.shared(18);
        use(server.libpqUrl(server.newDatabase()), lease);
    }

    /** Applies to the commands that start from now on. */
    protected final void use(String url, String lease) {
        variables.clear();
        variables.put(url.startsWith("postgres") ? "DATABASE_URL" : "HIGHLANDER_LOCKS", url);
        variables.put("HIGHLANDER_LEASE", lease);
    }

    @AfterEach
    final void killAll() {
        started.forEach(Wrapper::close);
    }

    /** Writes the job file. {@code jobs} are the entries below {@code jobs:}, in which DIR stands for the test's folder. */
    protected final void write(String jobs) throws IOException {
        String defaults = "defaults: {user: " + System.getProperty("user.name") + "}\njobs:\n";
        Files.writeString(
                directory.resolve("jobs.yaml"),
                defaults + jobs.replace("DIR", directory.toString()).indent(2));
        Files.setPosixFilePermissions(directory.resolve("jobs.yaml"), PosixFilePermissions.fromString("rw-r--r--"));
    }

    protected final String jobFile() {
        return directory.resolve("jobs.yaml").toString();
    }

    protected final Wrapper agent(String node, String... options) throws IOException {
        return agentBy(WITH_HUP, node, options);
    }

    protected final Wrapper agentBy(List<String> program, String node, String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of("agent", jobFile()));
        words.addAll(List.of("--node", node, "--output-directory", outputOf(node)));
        words.addAll(List.of(options));
        return startBy(program, words.toArray(String[]::new));
    }

    protected final String outputOf(String node) {
        return directory.resolve("output-" + node).toString();
    }

    protected final Wrapper highlander(String... words) throws IOException {
        return startBy(WITH_HUP, words);
    }

    protected final Wrapper startBy(List<String> program, String... words) throws IOException {
        ProcessBuilder builder = Wrapper.builder(words);
        builder.command().addAll(0, program);
        builder.environment().putAll(variables);
        builder.environment().put("SECRET", "of the agent");
        Wrapper wrapper = Wrapper.start(builder);
        started.add(wrapper);
        return wrapper;
    }

    /** Runs a command to its end, and returns its output. */
    protected final String ask(String... words) throws IOException, InterruptedException {
        Wrapper command = highlander(words);
        assertThat(command.await()).as("%s", command).isZero();
        return String.join("\n", command.out());
    }

    /** Like {@link #ask}, but in this JVM, which is cheaper. Returns the output on one line, with single blanks. */
    protected final String askHere(String... words) {
        return askHere(0, words);
    }

    protected final String askHere(int status, String... words) {
        return InProcess.output(variables, status, words);
    }

    /** Polls slowly, because each try runs a whole command. */
    protected static void eventually(ThrowingRunnable assertion) {
        await().atMost(2, TimeUnit.MINUTES)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }

    /** Ends an agent without the wait for its runs. Two signals in a row might arrive as one. */
    protected static void stopAtOnce(Wrapper agent) throws IOException, InterruptedException {
        agent.signal("TERM");
        agent.awaitErr("A second signal");
        agent.signal("TERM");
        assertThat(agent.await()).isZero();
    }

    protected final void startByHand(String key) {
        eventually(() -> askHere("start", key));
    }

    protected final void awaitHistory(String key, String... words) {
        eventually(() -> assertThat(askHere("history", "--key", key)).contains(words));
    }

    /** The process whose id ends a line. */
    protected static ProcessHandle processOf(String line) {
        return ProcessHandle.of(Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                .orElseThrow();
    }

    protected static String get(Wrapper agent, String path) throws IOException, InterruptedException {
        String line = agent.awaitErr("answering at ");
        try (InputStream page = URI.create(line.substring(line.indexOf("http://")) + path)
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
