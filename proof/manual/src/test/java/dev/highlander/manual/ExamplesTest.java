package dev.highlander.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each Java example compiles as it stands on its page, or is an excerpt of a class that another module compiles. */
class ExamplesTest {
    private static final Pattern CLASS = Pattern.compile("(?m)^(public )?class ");
    private static final Pattern MARKED_PART = Pattern.compile("(?s)// guide\n(.*?)// end");

    /** Surrounds an example that has no imports, and declares the names that it takes for granted. */
    private static final String SURROUNDINGS = """
            import dev.highlander.*;
            import dev.highlander.jdbc.datasource.TermDataSource;
            import dev.highlander.job.*;
            import dev.highlander.lock.*;
            import dev.highlander.spring.ClusterSingleton;
            import dev.highlander.supervisor.*;
            import java.security.Security;
            import java.time.*;
            import java.util.concurrent.*;
            import javax.sql.DataSource;
            import org.springframework.kafka.annotation.KafkaListener;
            import org.springframework.scheduling.annotation.Scheduled;
            class MailRelay {
                Highlander highlander;
                DataSource pool;
                org.springframework.context.Lifecycle consumer;
                String url;
                ZoneId zone;
                static void fetchMail() {}
                static void sendMail() {}
                static void relay(Term term) {}
                static void relay(DataSource database, Term term) {}
                static void report(Instant tick) {}
            """.replace('\n', ' ');

    @Test
    void each_example_compiles_and_uses_nothing_deprecated(@TempDir Path classes) throws IOException {
        List<String> compiledElsewhere = recipesOfFlows();
        List<JavaFileObject> sources = Example.all().stream()
                .filter(example -> !isExcerpt(example) && !compiledElsewhere.contains(example.code()))
                .map(ExamplesTest::source)
                .toList();
        List<String> options = List.of("-proc:none", "-Xlint:deprecation", "-Werror", "-d", classes.toString());
        StringWriter errors = new StringWriter();

        boolean compiled = ToolProvider.getSystemJavaCompiler()
                .getTask(errors, null, null, options, null, sources)
                .call();

        assertThat(compiled).withFailMessage(errors::toString).isTrue();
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
                .filteredOn(ExamplesTest::isExcerpt)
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

    /** A sample's own page shows excerpts. On other pages, a class without its imports is an excerpt. */
    private static boolean isExcerpt(Example example) {
        String code = example.code();
        return example.page().startsWith(Checkout.ROOT.resolve("samples"))
                || (!code.startsWith("import ") && CLASS.matcher(code).find());
    }

    /** Keeps the name and the line numbers of the page, so that an error of the compiler points there. */
    private static JavaFileObject source(Example example) {
        return new SimpleJavaFileObject(example.page().toUri().normalize(), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return "package " + packageOf(example) + ";" + "\n".repeat(example.line() - 1)
                        + completed(example.code());
            }

            @Override
            public boolean isNameCompatible(String simpleName, Kind kind) {
                return !simpleName.endsWith("-info");
            }
        };
    }

    /** The classes of one page share a package, because they may use each other. */
    private static String packageOf(Example example) {
        String scope = example.code().startsWith("import ") ? example.page().toString() : example.toString();
        return scope.replaceAll("\\W", "_");
    }

    /** An example is a whole file, an annotated method, or statements. */
    private static String completed(String code) {
        if (code.startsWith("import ")) {
            return code;
        }
        return SURROUNDINGS
                + (code.startsWith("@") ? code : "void example() throws InterruptedException { " + code + "}") + "}";
    }

    private static List<Path> guideClasses() throws IOException {
        return Checkout.files(".java").stream()
                .filter(file -> file.getParent().endsWith("dev/highlander/guide"))
                .toList();
    }

    /** Only {@code proof/listeners} has the libraries for mail and SFTP, and it compiles these recipes with their imports. */
    private static List<String> recipesOfFlows() throws IOException {
        List<String> recipes = new ArrayList<>();
        for (Path file : guideClasses()) {
            if (file.startsWith(Checkout.ROOT.resolve("proof/listeners"))) {
                recipes.add(withoutPackage(file));
            }
        }
        return recipes;
    }

    private static String withoutPackage(Path file) throws IOException {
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

    private static String unindented(String code) {
        return code.lines().map(String::strip).filter(line -> !line.isEmpty()).collect(joining("\n"));
    }
}
