package dev.highlander.oldest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The application's framework chooses the driver and the other libraries, while Highlander is compiled with the newest ones. These
 * tests use the oldest releases of Boot 3 and Boot 4 that the starter accepts, with all that they bring.
 */
@Tag("thorough")
@DisabledOnOs(OS.WINDOWS)
@Execution(ExecutionMode.CONCURRENT)
class OldestLibrariesIT {
    private static final List<String> MODULES = List.of(
            "highlander-core",
            "highlander-micrometer",
            "highlander-page",
            "highlander-testkit",
            "services/postgres",
            "services/jdbc",
            "services/cluster",
            "spring/boot",
            "spring/boot-3",
            "spring/boot-4",
            "spring/test");

    @TempDir
    private Path directory;

    @Test
    void boot_3_4_3_is_refused_with_the_versions_that_work() throws Exception {
        assertThat(run(application(classPath("3.4.3")), 1)).contains("Spring Boot 3.4.4", "3.4.3");
    }

    @Test
    void boot_3_4_4_works() throws Exception {
        check("3.4.4", "spring/boot-3", "postgresql-42.7.5.jar");
    }

    @Test
    void boot_4_0_0_works() throws Exception {
        check("4.0.0", "spring/boot-4", "postgresql-42.7.8.jar");
    }

    private List<String> classPath(String boot) throws Exception {
        List<String> path = new ArrayList<>(libraries(boot));
        MODULES.forEach(module -> path.add(classes(module).toString()));
        return path;
    }

    private void check(String boot, String line, String driver) throws Exception {
        List<String> path = classPath(boot);
        assertThat(path).anyMatch(jar -> jar.endsWith(driver));

        List<String> withLibraries = List.of(
                "services/postgres", "services/mongodb", "highlander-micrometer", "spring/boot", "spring/test", line);
        List<String> withOptional = new ArrayList<>(path);
        withOptional.add(classes("services/store").toString());
        withOptional.add(classes("services/redis").toString());
        withOptional.add(classes("services/mongodb").toString());
        assertThat(missing(withOptional, withLibraries)).isEmpty();
        assertThat(run(application(path), 0))
                .containsPattern("(?m)^highlander/reports: .*\"key\":\"reports\"")
                .containsPattern("(?m)^pause: 405")
                .containsPattern("(?m)^step-down: 405")
                .containsPattern("(?m)^highlander: .*\"key\":\"reports\"")
                .containsPattern("(?m)^health: .*\"highlander\":")
                .containsPattern("(?m)^metrics: .*\"highlander.held\"")
                .containsPattern("(?m)^directory: .*reports")
                .containsPattern("(?m)^require_auth: PGREQUIREAUTH .* pgjdbc 42.7.11 or newer");
    }

    private static Path classes(String module) {
        Path classes = Path.of("../..", module, "target", "classes").toAbsolutePath();
        assertThat(classes).isDirectory();
        return classes;
    }

    private List<String> libraries(String boot) throws Exception {
        Path list = directory.resolve("class-path");
        run(
                List.of(
                        "../../mvnw",
                        "--quiet",
                        "--file=src/test/resources/boot-libraries.xml",
                        "-Dboot=" + boot,
                        "-Dmaven.repo.local=" + System.getProperty("highlander.repository"),
                        "-Dmdep.outputFile=" + list,
                        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"),
                0);
        return List.of(Files.readString(list).strip().split(File.pathSeparator, -1));
    }

    private static List<String> missing(List<String> path, List<String> modules) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : path) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            References references = new References(loader);
            List<String> missing = new ArrayList<>();
            for (String module : modules) {
                missing.addAll(references.missingFor(classes(module)));
            }
            return missing;
        }
    }

    private List<String> application(List<String> libraries) throws Exception {
        List<String> path = new ArrayList<>(libraries);
        path.removeIf(jar -> jar.matches(".*/(mongodb|amqp|kafka)/.*")); // Boot would connect to their default ports
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                String.join(File.pathSeparator, path) + File.pathSeparator + onlyTheApplication(),
                Application.class.getName(),
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--spring.datasource.url=" + server.url(database),
                "--libpq.url=" + server.libpqUrl(database),
                "--highlander.postgres.ledger=true",
                "--highlander.lease=16s",
                "--management.endpoints.web.exposure.include=*",
                "--management.endpoint.health.show-components=always");
    }

    /** Boot scans the package of the application, and 4.0.0 fails on the annotations of this test, whose classes it lacks. */
    private Path onlyTheApplication() throws IOException {
        String file = Application.class.getName().replace('.', '/') + ".class";
        Path classes = directory.resolve("classes");
        Files.createDirectories(classes.resolve(file).getParent());
        Files.copy(Path.of("target/test-classes", file), classes.resolve(file));
        return classes;
    }

    private String run(List<String> words, int status) throws Exception {
        Path log = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(words)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().keySet().removeIf(variable -> variable.startsWith("HIGHLANDER_"));
        Process process = builder.start();
        try {
            boolean isExpected = process.waitFor(4, TimeUnit.MINUTES) && process.exitValue() == status;
            String output = Files.readString(log);
            assertThat(isExpected).as("%s", output).isTrue();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
