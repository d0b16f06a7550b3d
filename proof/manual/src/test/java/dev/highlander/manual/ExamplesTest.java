package dev.highlander.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each Java example compiles as it stands on its page, or is an excerpt of a class that another module compiles. */
class ExamplesTest {
    private static final Pattern MARKED_PART = Pattern.compile("(?s)// guide\n(.*?)// end");

    @Test
    void each_example_compiles_and_uses_nothing_deprecated(@TempDir Path classes) throws IOException {
        List<Example> whole =
                Example.all().stream().filter(example -> !example.isExcerpt()).toList();

        ExampleCompiler.compile(whole, classes, "-Xlint:deprecation", "-Werror");
    }

    @Test
    void each_excerpt_is_part_of_a_sample_or_of_a_class_that_a_module_runs() throws IOException {
        List<String> samples = new ArrayList<>();
        for (Path file : guideClasses()) {
            samples.add(unindented(Files.readString(file)));
        }
        for (Path file : samples()) {
            String marked = markedParts(file);
            samples.add(marked.isEmpty() ? unindented(Files.readString(file)) : marked);
        }

        assertThat(Example.all())
                .filteredOn(Example::isExcerpt)
                .isNotEmpty()
                .allMatch(excerpt -> samples.stream().anyMatch(sample -> sample.contains(unindented(excerpt.code()))));
    }

    @Test
    void the_marked_parts_of_each_sample_are_shown() throws IOException {
        String shown = unindented(Example.all().stream().map(Example::code).collect(joining()));

        assertThat(samples())
                .isNotEmpty()
                .allSatisfy(file -> assertThat(shown.contains(markedParts(file)))
                        .as("a page shows it")
                        .isTrue());
    }

    /** A module that runs an example has it in the package {@code guide}, beside the tests that run it. */
    @Test
    void the_examples_that_other_modules_run_are_those_of_the_pages() throws IOException {
        List<String> shown = Example.all().stream().map(Example::code).toList();
        List<Path> examples =
                guideClasses().stream().filter(file -> isExample(file, shown)).toList();

        assertThat(examples).isNotEmpty().allSatisfy(file -> {
            String code = withoutPackage(file);
            boolean isShown = shown.contains(code) || shown.contains(code.replaceAll("(?m)^import .*\n+", ""));
            assertThat(isShown).as("a page shows it").isTrue();
        });
    }

    private static boolean isExample(Path file, List<String> shown) {
        String name = file.getFileName().toString().replace(".java", "");
        return name.endsWith("Test")
                ? shown.stream().anyMatch(code -> code.contains("class " + name + " "))
                : !name.equals("package-info");
    }

    private static List<Path> guideClasses() throws IOException {
        return Checkout.files(".java").stream()
                .filter(file -> file.getParent().endsWith("dev/highlander/guide"))
                .toList();
    }

    static String withoutPackage(Path file) throws IOException {
        return Files.readString(file).replaceFirst("^package .*;\n\n", "");
    }

    private static List<Path> samples() throws IOException {
        return Checkout.files(".java").stream()
                .filter(file -> file.startsWith(Checkout.ROOT.resolve("samples")))
                .toList();
    }

    private static String markedParts(Path sample) throws IOException {
        return unindented(MARKED_PART
                .matcher(Files.readString(sample))
                .results()
                .map(part -> part.group(1))
                .collect(joining()));
    }

    static String unindented(String code) {
        return code.lines().map(String::strip).filter(line -> !line.isEmpty()).collect(joining("\n"));
    }
}
