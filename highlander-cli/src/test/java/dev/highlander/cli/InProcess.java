package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Runs a command in the JVM of the test, which is cheaper than a process. */
public final class InProcess {
    private InProcess() {}

    /** Returns all that the command prints, on one line and with single blanks. */
    public static String output(Map<String, String> environment, int status, String... words) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int actual = new Cli(environment, out, out).run(words);
        assertThat(actual).as("%s", bytes.toString(StandardCharsets.UTF_8)).isEqualTo(status);
        return bytes.toString(StandardCharsets.UTF_8).replaceAll("\\s+", " ").strip();
    }
}
