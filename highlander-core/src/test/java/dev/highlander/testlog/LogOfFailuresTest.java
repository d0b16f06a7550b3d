package dev.highlander.testlog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class LogOfFailuresTest {
    private static final String ONLY_FROM_HERE = "dev.highlander.testlog.LogOfFailuresTest#isRunning";

    /** Stands for {@code System.out} in the examples. */
    private static PrintStream out;

    private static Path file;

    @TempDir
    private Path directory;

    static boolean isRunning() {
        return out != null;
    }

    @Test
    void only_the_output_of_a_failed_test_reaches_the_console() {
        assertThat(run(Mixed.class))
                .containsSubsequence("FAILED: ", "Mixed > fails()", "before the failure", "AssertionError: wrong")
                .doesNotContain("all is well", "skipping");
    }

    @Test
    void a_failure_before_all_tests_of_a_class_is_printed_with_its_output() {
        assertThat(run(BrokenSetUp.class)).containsSubsequence("BrokenSetUp", "starting a server", "no server");
    }

    @Test
    void the_file_has_the_running_test_and_its_output_until_the_run_ends() {
        assertThat(run(ReadsTheFile.class)).isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    private String run(Class<?> example) {
        ByteArrayOutputStream console = new ByteArrayOutputStream();
        file = directory.resolve("log");
        LogOfFailures.Log log = new LogOfFailures.Log(file, new PrintStream(console, true, UTF_8));
        out = new PrintStream(log, true, UTF_8);
        try {
            LauncherFactory.create(LauncherConfig.builder()
                            .enableTestExecutionListenerAutoRegistration(false)
                            .build())
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(selectClass(example))
                                    .build(),
                            new LogOfFailures(log));
        } finally {
            out = null;
        }
        return console.toString(UTF_8);
    }

    @EnabledIf(ONLY_FROM_HERE)
    static class Mixed {
        @Test
        void passes() {
            out.println("all is well");
        }

        @Test
        void fails() {
            out.println("before the failure");
            throw new AssertionError("wrong");
        }

        @Test
        void is_skipped() {
            out.println("skipping");
            Assumptions.abort();
        }
    }

    @EnabledIf(ONLY_FROM_HERE)
    static class BrokenSetUp {
        @BeforeAll
        static void start() {
            out.println("starting a server");
            throw new IllegalStateException("no server");
        }

        @Test
        void never_runs() {}
    }

    @EnabledIf(ONLY_FROM_HERE)
    static class ReadsTheFile {
        @Test
        void may_crash() throws IOException {
            out.println("last words");
            assertThat(Files.readString(file))
                    .endsWith("ReadsTheFile > may_crash()\nlast words" + System.lineSeparator());
        }
    }
}
