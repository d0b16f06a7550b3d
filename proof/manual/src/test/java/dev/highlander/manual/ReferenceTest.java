package dev.highlander.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.CommandUnderTest;
import dev.highlander.cli.jobfile.JobFile;
import dev.highlander.cli.jobfile.JobKeys;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.verdict.Concern;
import dev.highlander.spring.ClusterSingleton;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reference agrees with the code. {@code proof/manual/generate} rewrites its generated parts. */
class ReferenceTest {
    private static final Path FOLDER = Checkout.ROOT.resolve("docs/reference");
    private static final List<String> GENERATED =
            List.of("commands.md", "spring-properties.md", "agent.md", "metrics.md", "tables.md");
    private static final Pattern PART = Pattern.compile("(?s)(<!-- generated: (.*?) -->\n).*?(<!-- end -->)");
    private static final Map<String, String> SCOPES =
            Map.of("Every job", "ALL", "Scheduled commands", "SCHEDULED", "Daemons", "DAEMON");

    @TempDir
    Path directory;

    @Test
    void the_generated_parts_are_up_to_date() throws IOException {
        List<String> outdated = new ArrayList<>();
        for (String name : GENERATED) {
            String page = read(name);
            assertThat(page).as(name).containsPattern(PART);
            compareOrWrite(FOLDER.resolve(name), regenerated(page), outdated);
        }

        Findings.assertNone(outdated.stream());
    }

    @Test
    void each_schema_is_the_output_of_the_command_in_its_first_line() throws IOException {
        List<Path> schemas = Checkout.files("").stream()
                .filter(file -> file.startsWith(FOLDER.resolve("schemas")))
                .toList();
        List<String> outdated = new ArrayList<>();
        for (Path schema : schemas) {
            String comment = Files.readAllLines(schema).get(0);
            String output = CommandUnderTest.output(comment.split(" highlander ", 2)[1].split(" "));
            compareOrWrite(schema, comment + "\n" + output.strip().indent(0), outdated);
        }

        assertThat(schemas).isNotEmpty();
        Findings.assertNone(outdated.stream());
    }

    private static void compareOrWrite(Path file, String wanted, List<String> outdated) throws IOException {
        if (Boolean.getBoolean("reference.write")) {
            Files.writeString(file, wanted);
        } else if (!wanted.equals(Files.readString(file))) {
            outdated.add(Checkout.ROOT.relativize(file) + " is out of date. Run proof/manual/generate.");
        }
    }

    @Test
    void each_attribute_of_the_annotation_is_listed() throws IOException {
        String table = section(read("spring-properties.md"), "Attributes of the annotation");
        List<String> attributes = Stream.of(ClusterSingleton.class.getDeclaredMethods())
                .map(Method::getName)
                .toList();

        Findings.assertNone(differences("spring-properties.md", table, attributes));
    }

    /** The promises come from real scrapes, so this shows a metric that {@link MetricsPage} overlooks. */
    @Test
    void each_promised_metric_is_listed() throws IOException {
        Pattern scraped = Pattern.compile("/metrics has (highlander_\\w+?)(_max)? ");
        List<String> promised = new ArrayList<>();
        for (Path file : Checkout.files("routes.txt")) {
            scraped.matcher(Files.readString(file))
                    .results()
                    .forEach(metric -> promised.add(Markdown.code(metric.group(1))));
        }

        assertThat(Markdown.rows(read("metrics.md")).map(row -> row.get(0))).containsAll(promised);
    }

    @Test
    void each_problem_code_has_a_meaning_and_a_remedy() throws IOException {
        String page = read("problems.md");

        Findings.assertNone(differences("problems.md", page, ProblemCodes.all()));
        assertThat(Markdown.rows(page))
                .allSatisfy(row -> assertThat(row).hasSize(3).doesNotContain(""));
    }

    @Test
    void each_code_of_a_concern_is_listed_and_has_one_meaning() throws IOException {
        List<String> codes = Stream.<Enum<?>>concat(Stream.of(Concern.Code.values()), Stream.of(Trouble.Kind.values()))
                .map(Enum::name)
                .toList();

        Findings.assertNone(differences("status.md", section(read("status.md"), "Concerns"), codes));
        assertThat(codes).doesNotHaveDuplicates().doesNotContainAnyElementsOf(ProblemCodes.all());
    }

    @Test
    void each_key_of_the_job_file_stands_under_its_kind_of_job() throws IOException {
        String page = read("agent.md");

        Findings.assertNone(SCOPES.entrySet().stream()
                .flatMap(scope -> differences(
                        "agent.md, " + scope.getKey(), section(page, scope.getKey()), JobKeys.of(scope.getValue()))));
    }

    @Test
    void writing_out_the_default_of_a_key_does_not_change_a_job() throws IOException {
        String page = read("agent.md");
        Stream<List<String>> withDefault = SCOPES.keySet().stream()
                .flatMap(heading -> Markdown.rows(section(page, heading)))
                .filter(row -> row.get(2).startsWith("`"));

        assertThat(withDefault).isNotEmpty().allSatisfy(row -> {
            String key = row.get(0).replace("`", "");
            String value = Markdown.namesIn(row.get(2)).findFirst().orElseThrow();
            assertThat(meaning("defaults: {" + key + ": " + value + "}\n")).isEqualTo(meaning(""));
        });
    }

    /** Some keys count only beside others, such as {@code retry-pause} beside {@code retries}. */
    private List<String> meaning(String defaults) throws IOException {
        JobFile file = JobFile.read(Files.writeString(directory.resolve("jobs.yaml"), defaults + """
                jobs:
                  daemon: {shell: x, restart: always, ready-when: "line:up"}
                  scheduled: {shell: x, schedule: "@daily"}
                  retried: {shell: x, schedule: "@daily", retries: 1}
                """), false);
        assertThat(file.errors()).isEmpty();
        return file.jobs().stream().map(job -> job.hash()).toList();
    }

    private static String regenerated(String page) throws IOException {
        StringBuilder result = new StringBuilder();
        Matcher part = PART.matcher(page);
        while (part.find()) {
            part.appendReplacement(result, "$1\n" + Matcher.quoteReplacement(generated(part.group(2))) + "\n$3");
        }
        return part.appendTail(result).toString();
    }

    private static String generated(String part) throws IOException {
        return switch (part) {
            case "commands" -> new CommandsPage().commands();
            case "shared options" -> new CommandsPage().sharedOptions();
            case "spring properties" -> PropertiesPage.table();
            case "keys without defaults" -> Markdown.codes(JobKeys.withoutDefault().stream()) + "\n";
            case "metrics of singletons" ->
                MetricsPage.withLabels(labels -> labels.contains("key") && !labels.contains("name"));
            case "metrics of jobs" -> MetricsPage.withLabels(labels -> labels.contains("name"));
            case "metrics of nodes" -> MetricsPage.withLabels(labels -> !labels.contains("key"));
            case "metrics of agents" -> MetricsPage.ofAgents();
            case "alerts" -> MetricsPage.alerts();
            default -> {
                assertThat(part).as("the name of a generated part").startsWith("schema ");
                yield Markdown.block(
                        "console", "$ highlander " + part + "\n" + CommandUnderTest.output(part.split(" ")));
            }
        };
    }

    /** Compares the first column of the tables in {@code text} with the code. */
    private static Stream<String> differences(String where, String text, Collection<String> inCode) {
        List<String> listed =
                Markdown.rows(text).flatMap(row -> Markdown.namesIn(row.get(0))).toList();
        return Stream.concat(
                inCode.stream().filter(name -> !listed.contains(name)).map(name -> where + ": add " + name),
                listed.stream().filter(name -> !inCode.contains(name)).map(name -> where + ": remove " + name));
    }

    private static String section(String page, String heading) {
        return page.split("## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
    }

    private static String read(String name) throws IOException {
        return Files.readString(FOLDER.resolve(name));
    }
}
