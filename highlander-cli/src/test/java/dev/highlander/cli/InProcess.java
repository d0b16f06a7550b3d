package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Runs a command in the JVM of the test, which is cheaper than a process. */
public final class InProcess {
    /** The exit status of a command, and the lines that it printed. */
    public record Answer(int status, List<String> out, List<String> err) {}

    private InProcess() {}

    public static Answer run(Map<String, String> environment, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = new Cli(
                        environment,
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8))
                .run(words);
        return new Answer(status, lines(out), lines(err));
    }

    /** Asks until the answer is {@code complete}, because a command waits only briefly for nodes, and a node may stall. */
    public static Answer ask(Predicate<Answer> complete, Map<String, String> environment, String... words) {
        return await().atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> run(environment, words), complete);
    }

    private static List<String> lines(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    /** Returns all that the command prints, on one line and with single blanks. */
    public static String output(Map<String, String> environment, int status, String... words) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int actual = new Cli(environment, out, out).run(words);
        assertThat(actual).as("%s", bytes.toString(StandardCharsets.UTF_8)).isEqualTo(status);
        return bytes.toString(StandardCharsets.UTF_8).replaceAll("\\s+", " ").strip();
    }
}
