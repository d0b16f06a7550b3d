package dev.highlander.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/** Opens the command to the tests of the manual, because its own classes are not public. */
public final class CommandUnderTest {
    private CommandUnderTest() {}

    public static CommandSpec spec() {
        return new Cli(Map.of(), System.out, System.err).commands().getCommandSpec();
    }

    public static String output(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(new Cli(Map.of(), new PrintStream(out, true, UTF_8), System.err).run(words))
                .isZero();
        return out.toString(UTF_8);
    }
}
