package dev.highlander.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.highlander.embedded.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * A program that follows the manual of the previous release keeps working. All of its examples compile against this version, and those
 * with a {@code main} method or with tests also run. {@code proof/compatibility/changed-examples.txt} lists the exceptions.
 */
@Tag("thorough")
class ReleasedExamplesTest {
    private static final Pattern CLASS = Pattern.compile("(?m)^(?:public )?class (\\w+)");

    /** The last line that this test adds to the output of a program, followed by its exit status. */
    private static final String ENDED = "ended with ";

    /** A regular expression for the output that shows that a program has done its work. */
    private static final Map<String, String> OUTPUTS = Map.of(
            "AnyLocks", "relaying mail",
            "DailyTotals", ENDED + 0,
            "MailApp", "(?s)^(?=.*\nrelay\n)(?=.*\nstore\n)",
            "MailRelay", "relaying mail, token \\d+",
            "NightlyReport", "report: running here",
            "OutboxRelay", "1 a message");

    @TempDir
    private static Path directory;

    private static PreviousRelease release;
    private static List<Example> examples;

    private final List<Program> programs = new ArrayList<>();

    private record Program(String name, Process process, Path log) {
        String output() throws IOException {
            String end = process.isAlive() ? "" : ENDED + process.exitValue();
            return Files.readString(log) + end;
        }
    }

    @BeforeAll
    static void compile() throws Exception {
        release = PreviousRelease.unpack();
        examples = release.examples();
        ExampleCompiler.compile(examples, directory);
    }

    @AfterEach
    void killAll() {
        programs.forEach(program -> program.process().destroyForcibly().onExit().join());
    }

    @Test
    void each_exception_names_an_example_and_its_upgrade_step() throws IOException {
        String changelog = Files.readString(Checkout.ROOT.resolve("CHANGELOG.md"));

        for (Map.Entry<String, String> changed : PreviousRelease.changed().entrySet()) {
            assertThat(release.has(changed.getKey()))
                    .as("the release has %s", changed.getKey())
                    .isTrue();
            assertThat(changelog.contains(changed.getValue()))
                    .as("the changelog has the step of %s", changed)
                    .isTrue();
        }
    }

    @Test
    void the_tests_pass() throws Exception {
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            LauncherDiscoveryRequestBuilder tests = LauncherDiscoveryRequestBuilder.request();
            for (Example example : examplesWith("@Test")) {
                tests.selectors(selectClass(loader, ExampleCompiler.packageOf(example) + "." + classOf(example)));
            }
            // The listeners of the build would take the end of these tests for the end of all.
            LauncherConfig alone = LauncherConfig.builder()
                    .enableTestExecutionListenerAutoRegistration(false)
                    .enableLauncherSessionListenerAutoRegistration(false)
                    .build();
            LauncherFactory.create(alone).execute(tests.build(), results);
        }

        Findings.assertNone(results.getSummary().getFailures().stream()
                .map(failure -> failure.getTestIdentifier().getUniqueId() + ": " + failure.getException()));
        assertThat(results.getSummary().getTestsSucceededCount()).isPositive();
    }

    /** All programs start at once, because each has a first wait. */
    @Test
    void the_programs_do_their_work() throws Exception {
        for (Example example : examplesWith(" void main(")) {
            programs.add(start(example));
        }

        assertThat(programs).isNotEmpty();
        for (Program program : programs) {
            assertThat(OUTPUTS).as("add the output of a new program").containsKey(program.name());
            Pattern done = Pattern.compile(OUTPUTS.get(program.name()));
            await(program.name())
                    .atMost(Duration.ofMinutes(3))
                    .until(program::output, output -> done.matcher(output).find() || output.contains(ENDED));
            assertThat(program.output()).as(program.name()).containsPattern(done);
        }
    }

    private static Program start(Example example) throws IOException, SQLException {
        String name = classOf(example);
        String url = databaseFor(example);
        Path log = directory.resolve(name + ".log");
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + directory,
                "-Dhighlander.log.level=INFO",
                "-cp",
                directory + File.pathSeparator + System.getProperty("java.class.path"),
                ExampleCompiler.packageOf(example) + "." + name,
                url);
        java.environment().put("DATABASE_URL", url);
        return new Program(
                name,
                java.redirectErrorStream(true).redirectOutput(log.toFile()).start(),
                log);
    }

    /** Returns the URL of a new database, with the tables that the example's page creates. */
    private static String databaseFor(Example example) throws IOException, SQLException {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        try (Connection connection = server.connect(database);
                Statement statement = connection.createStatement()) {
            for (Example sql : Example.on(example.page(), "sql")) {
                if (sql.code().startsWith("create table")) {
                    statement.execute(sql.code());
                }
            }
            if (example.code().contains("from outbox")) {
                statement.execute("insert into outbox (message) values ('a message')");
            }
        }
        return server.url(database);
    }

    private static List<Example> examplesWith(String text) {
        return examples.stream()
                .filter(example -> example.code().contains(text))
                .toList();
    }

    private static String classOf(Example example) {
        return CLASS.matcher(example.code()).results().findFirst().orElseThrow().group(1);
    }
}
