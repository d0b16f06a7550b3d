package dev.highlander.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.CommandUnderTest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** The command's parser accepts each call of {@code highlander} in the examples. Nothing is run. */
class CommandLinesTest {
    /** The checkout's script takes these words before the parser sees them. */
    private static final Set<String> OF_THE_CHECKOUT = Set.of("demo", "bench");

    private static final CommandLine PARSER = CommandUnderTest.spec().commandLine();
    private static final String CRON_FIELDS = "(?:[\\d*]\\S*(?: +\\S+){4}|@\\w+) ";
    private static final String WHERE_A_COMMAND_BEGINS = "(?:^|[$|;&(]|sudo|exec|RUN|Exec\\w+=|^" + CRON_FIELDS + ") *";

    /** Users and packages are called highlander too, so elsewhere the name counts only before a known command. */
    private static final Pattern CALL =
            Pattern.compile(WHERE_A_COMMAND_BEGINS + "(?:[\\w./]*/)?highlander +" + "|\\bhighlander +(?=(?:"
                    + String.join("|", PARSER.getSubcommands().keySet()) + ")(?: |$))");

    /** The words end at a comment, a redirection or an operator of the shell. */
    private static final Pattern WORD =
            Pattern.compile("\\G *(?!#|\\d>)((?:'[^']*'|\"[^\"]*\"|\\$\\([^)]*\\)|[^\\s'\"|;&<>()])+)");

    @Test
    void each_call_parses() throws IOException {
        List<Example> examples = Example.in("(?!java$|sql$|json$|text$).*");

        assertThat(examples.stream().flatMap(CommandLinesTest::calls)).hasSizeGreaterThan(20);
        Findings.assertNone(examples.stream()
                .flatMap(example ->
                        calls(example).flatMap(words -> refusal(words).stream()).map(why -> example + ": " + why)));
    }

    @Test
    void calls_are_found_wherever_a_shell_would_find_them() {
        Example example = new Example(Checkout.ROOT, 1, "console", """
                $ sudo -u highlander highlander status --key 'a b' 2>&1 # all
                highlander 0.4.0
                $ curl "$(./highlander wher k)/queue" | highlander agent \\
                    --check - <jobs.yaml
                0 2 * * *  highlander runn
                """);

        assertThat(calls(example).map(words -> String.join("|", words)))
                .containsExactly("status|--key|a b", "wher|k", "agent|--check|-", "runn");
    }

    private static Stream<List<String>> calls(Example example) {
        boolean hasOutput = example.language().equals("console");
        return example.code()
                .replace("\\\n", " ")
                .lines()
                .filter(line -> hasOutput ? line.matches("(\\S*\\$ |" + CRON_FIELDS + ").*") : !line.matches(" *#.*"))
                .map(CommandLinesTest::withoutList)
                .flatMap(line -> CALL.matcher(line).results().map(call -> words(line.substring(call.end()))))
                .filter(words -> !words.isEmpty() && !OF_THE_CHECKOUT.contains(words.get(0)));
    }

    /** Containers get their command as a list, such as {@code ["highlander", "run"]}. */
    private static String withoutList(String line) {
        Matcher list = Pattern.compile("\\[\"?(?:[\\w/]*/)?highlander\"?,(.*)]").matcher(line);
        return list.find() ? "highlander " + list.group(1).replace(", ", " ") : line;
    }

    private static List<String> words(String text) {
        return WORD.matcher(text)
                .results()
                .map(word -> word.group(1).replaceAll("['\"]", ""))
                .toList();
    }

    private static Optional<String> refusal(List<String> words) {
        try {
            PARSER.parseArgs(words.toArray(String[]::new));
            return Optional.empty();
        } catch (ParameterException e) {
            return Optional.of("highlander " + String.join(" ", words) + ": " + e.getMessage());
        }
    }
}
