package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.jobfile.CronSurroundings;
import dev.highlander.cli.jobfile.CrontabImport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** An import must know which options of {@code run} have a value, or it takes a wrong word for the command. */
class ImportedFlagsTest {
    @Test
    void the_command_is_found_after_every_option_of_run(@TempDir Path directory) throws IOException {
        List<String> lines = new CommandLine(new RunCommand())
                .getCommandSpec().options().stream()
                        .filter(option -> !option.usageHelp() && !option.versionHelp())
                        .map(option ->
                                "@daily highlander run --key k" + option.longestName() + " " + option.longestName()
                                        + (option.arity().min() == 0 ? "" : " " + valueOf(option.longestName()))
                                        + " program word")
                        .toList();

        String yaml = CrontabImport.of(
                        Files.write(directory.resolve("tab"), lines),
                        Optional.of("app"),
                        Optional.empty(),
                        CrontabImport.Names.NONE,
                        CronSurroundings.read(directory, Map.of(), "app", user -> false))
                .yaml();

        assertThat(yaml.lines().filter(line -> line.contains("shell: ")))
                .hasSameSizeAs(lines)
                .containsOnly("    shell: \"program word\"");
    }

    private static String valueOf(String option) {
        return Map.of("--on-loss", "kill", "--term-to", "first").getOrDefault(option, "1s");
    }
}
