package dev.highlander.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.jobfile.CronSurroundings;
import dev.highlander.cli.jobfile.CrontabImport;
import dev.highlander.cli.jobfile.JobFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The job files, crontabs and Spring properties of the examples are valid. */
class ConfigurationsTest {
    /** Also matches a part of a job file, which then fails instead of going unchecked. */
    private static final Pattern JOB_FILE = Pattern.compile("(?m)^(jobs|defaults):|^ *(shell|schedule|every):");

    private static final Pattern PROPERTY = Pattern.compile("(?m)(?:^|[ \"]|--|-D)(highlander\\.[\\w.\\[\\]-]+) *=");

    @TempDir
    Path directory;

    @Test
    void each_job_file_passes_the_check_of_the_agent() throws IOException {
        List<Example> files = Example.in("ya?ml").stream()
                .filter(example -> JOB_FILE.matcher(example.code()).find()
                        && !example.code().contains("apiVersion:"))
                .toList();
        List<String> findings = new ArrayList<>();
        for (Example file : files) {
            findings.addAll(check(file, file.code()));
        }

        assertThat(files).isNotEmpty();
        Findings.assertNone(findings.stream());
    }

    @Test
    void each_line_of_a_crontab_is_imported_and_passes_the_check() throws IOException {
        List<String> findings = new ArrayList<>();
        for (Example crontab : Example.in("cron(tab)?")) {
            for (String line : crontab.code()
                    .lines()
                    .filter(each -> !each.matches("|#.*|\\w+ *=.*"))
                    .toList()) {
                Path file = Files.writeString(directory.resolve("crontab"), line + "\n");
                CrontabImport imported = CrontabImport.of(
                        file,
                        Optional.of("app"),
                        Optional.empty(),
                        CrontabImport.Names.NONE,
                        CronSurroundings.read(directory, Map.of(), "app", user -> false));
                findings.addAll(
                        imported.yaml().isEmpty()
                                ? List.of(crontab + ": " + imported.remarks())
                                : check(crontab, imported.yaml()));
            }
        }

        Findings.assertNone(findings.stream());
    }

    /** Does what {@code agent --check -} does, which looks for no programs and no users. */
    private List<String> check(Example example, String text) throws IOException {
        Path file = Files.writeString(directory.resolve("jobs.yaml"), "\n".repeat(example.line() - 1) + text);
        return JobFile.read(file, false).errors().stream()
                .map(error -> error.replace(
                        file.toString(),
                        Checkout.ROOT.relativize(example.page()).toString()))
                .toList();
    }

    @Test
    void each_spring_property_exists() throws IOException {
        List<SpringProperty> known = SpringProperty.all();
        List<Example> examples = Example.in(".*");

        assertThat(examples.stream().flatMap(ConfigurationsTest::properties)).isNotEmpty();
        Findings.assertNone(examples.stream()
                .flatMap(example -> properties(example)
                        .filter(name -> known.stream().noneMatch(property -> property.takes(name)))
                        .map(name -> example + ": there is no property " + name)));
    }

    private static Stream<String> properties(Example example) {
        if (!example.language().matches("ya?ml")) {
            return PROPERTY.matcher(example.code()).results().map(property -> property.group(1));
        }
        Load yaml = new Load(LoadSettings.builder().setLabel(example.toString()).build());
        return StreamSupport.stream(yaml.loadAllFromString(example.code()).spliterator(), false)
                .flatMap(document -> leaves("", document))
                .filter(name -> name.startsWith("highlander."));
    }

    private static Stream<String> leaves(String path, Object node) {
        return node instanceof Map<?, ?> map
                ? map.entrySet().stream()
                        .flatMap(entry -> leaves((path.isEmpty() ? "" : path + ".") + entry.getKey(), entry.getValue()))
                : Stream.of(path);
    }
}
