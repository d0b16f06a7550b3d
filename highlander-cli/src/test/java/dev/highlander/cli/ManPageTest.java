package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.OptionSpec;

/** The manual page and the completion have every command and option there is. */
@Tag("slow")
class ManPageTest {
    private static final String PAGE = printed("man");
    private static final String SCRIPT = printed("completion");

    private static String printed(String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        assertThat(new Cli(Map.of(), stream, stream).run(command)).isZero();
        return out.toString(StandardCharsets.UTF_8);
    }

    private static Stream<String> commandsAndOptions() {
        PrintStream nowhere = new PrintStream(new ByteArrayOutputStream());
        return new Cli(Map.of(), nowhere, nowhere)
                .commands().getSubcommands().entrySet().stream()
                        .flatMap(command -> Stream.concat(
                                Stream.of(command.getKey()),
                                command.getValue().getCommandSpec().options().stream()
                                        .map(option -> option.longestName())));
    }

    @ParameterizedTest
    @MethodSource("commandsAndOptions")
    void every_command_and_option_is_in_both(String name) {
        if (name.startsWith("--")) {
            assertThat(PAGE.lines())
                    .anyMatch(line -> line.startsWith("\\fB") && line.contains(name.replace("-", "\\-")));
        } else {
            assertThat(PAGE)
                    .contains(
                            ".SH \"HIGHLANDER " + name.toUpperCase(Locale.ROOT).replace("-", "\\-") + "\"");
        }
        assertThat(SCRIPT).contains(name);
    }

    @Test
    void each_way_to_call_a_command_has_a_line_and_each_option_is_explained_once() {
        List<String> page = PAGE.lines().toList();

        assertThat(page)
                .filteredOn(line -> line.startsWith("highlander status ["))
                .hasSize(1)
                .allMatch(line -> line.endsWith("[OPTIONS]"));
        assertThat(page)
                .filteredOn(line -> line.startsWith("\\fB\\-\\-cluster"))
                .hasSize(1);
        assertThat(page)
                .anyMatch(line -> line.startsWith("As for run: ") && line.contains("\\-\\-postgres, \\-\\-local"));
    }

    private static Stream<Arguments> choices() {
        PrintStream nowhere = new PrintStream(new ByteArrayOutputStream());
        return new Cli(Map.of(), nowhere, nowhere)
                .commands().getSubcommands().values().stream()
                        .flatMap(command -> command.getCommandSpec().options().stream())
                        .filter(option -> option.type().isEnum())
                        .map(option -> Arguments.of(option.longestName(), option));
    }

    /** The script has them in variables that are named by the options' values. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("choices")
    void what_is_offered_for_an_option_is_what_it_takes(String name, OptionSpec option) throws Exception {
        List<String> offered = new ArrayList<>();
        option.completionCandidates().forEach(offered::add);
        assertThat(offered).hasSameSizeAs(option.type().getEnumConstants()).allMatch(word -> word.matches("[a-z-]+"));
        for (String word : offered) {
            assertThat(option.converters()[0].convert(word)).isInstanceOf(option.type());
        }

        String variable = option.paramLabel() + "_option_args=";
        assertThat(SCRIPT.lines().filter(line -> line.contains(variable)))
                .isNotEmpty()
                .allMatch(
                        line -> line.endsWith(" # " + name + " values") && line.contains("\"" + offered.get(0) + "\""));
    }
}
