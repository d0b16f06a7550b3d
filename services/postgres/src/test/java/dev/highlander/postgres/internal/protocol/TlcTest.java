package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The model checker TLC on {@code proof/spec}, with {@code -Dtlc.jar=…/tla2tools.jar}; without that it is skipped, since the
 * jar is on no registry.
 */
@Timeout(value = 12, unit = TimeUnit.HOURS)
class TlcTest {
    private static final Path SPEC = Path.of(System.getProperty("basedir", "."), "..", "..", "proof", "spec");

    /** Each other configuration drops a rule, and must be violated. */
    private static final List<String> HOLDING = List.of(
            "holds-2",
            "holds-3",
            "ledger-3",
            "cert-3",
            "q-holds-v3",
            "mut-MUnlockFirst",
            "mut-MUnlockFirst-1slot",
            "mut-MCleanAfterUnlock");

    private enum Result {
        HOLDS,
        VIOLATED
    }

    @TempDir
    private Path temporary;

    private static List<String> configurations() throws IOException {
        try (Stream<Path> all = Files.list(SPEC.resolve("cfg"))) {
            return all.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".cfg"))
                    .map(name -> name.substring(0, name.length() - 4))
                    .sorted()
                    .toList();
        }
    }

    private Result check(Path jar, String config) throws IOException, InterruptedException {
        String module = config.startsWith("q-") ? "HighlanderQuorum.tla" : "HighlanderPg.tla";
        Path states = Files.createDirectory(temporary.resolve("states-" + config));
        Process tlc = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        jar.toString(),
                        "tlc2.TLC",
                        "-workers",
                        "2",
                        "-metadir",
                        states.toString(),
                        "-config",
                        "cfg/" + config + ".cfg",
                        module)
                .directory(SPEC.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(tlc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = tlc.waitFor();
        if (status == 0 && output.contains("No error has been found")) {
            return Result.HOLDS;
        }
        if (output.contains("is violated")) {
            return Result.VIOLATED;
        }
        throw new AssertionError("TLC ended with " + status + " on " + config + ":\n" + output);
    }

    @TestFactory
    @Tag("on-request")
    Stream<DynamicTest> eachConfigurationComesToWhatTheSpecificationSays() throws IOException {
        String jar = System.getProperty("tlc.jar", "");
        if (jar.isBlank()) {
            return Stream.of(dynamicTest(
                    "skipped", () -> assumeTrue(false, "no model checker: give -Dtlc.jar=…/tla2tools.jar to run it")));
        }
        return configurations().stream()
                .map(config -> dynamicTest(config, () -> {
                    Result result = check(Path.of(jar).toAbsolutePath(), config);
                    System.out.println(config + ": " + result);
                    assertThat(result).isEqualTo(HOLDING.contains(config) ? Result.HOLDS : Result.VIOLATED);
                }));
    }
}
