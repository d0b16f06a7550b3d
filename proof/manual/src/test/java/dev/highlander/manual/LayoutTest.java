package dev.highlander.manual;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Packages stay small enough to take in, and the poms follow when a class moves. */
class LayoutTest {
    private static final int MAX_FILES = 40;

    private static final Pattern LISTED_CLASS =
            Pattern.compile("<(?:param|include)>(dev[./]highlander[./][\\w./]*[A-Z]\\w*)(\\*?)(?:\\.class)?</");

    @Test
    void no_package_of_main_code_has_more_than_40_files() throws IOException {
        Map<Path, Long> sizes = Checkout.files(".java").stream()
                .filter(file -> slashed(file).contains("/src/main/java/"))
                .collect(groupingBy(Path::getParent, counting()));
        assertThat(sizes).isNotEmpty();

        assertThat(sizes.entrySet().stream().filter(size -> size.getValue() > MAX_FILES))
                .as("packages to split by subject")
                .isEmpty();
    }

    /** JaCoCo and PIT ignore a name that matches nothing, so the class would go unchecked. */
    @Test
    void every_class_that_is_listed_for_coverage_or_mutants_exists() throws IOException {
        List<String> sources =
                Checkout.files(".java").stream().map(LayoutTest::slashed).toList();
        List<String> listed = new ArrayList<>();
        for (Path pom : Checkout.files("pom.xml")) {
            LISTED_CLASS
                    .matcher(Files.readString(pom))
                    .results()
                    .map(name ->
                            name.group(1).replace('.', '/') + (name.group(2).isEmpty() ? ".java" : ""))
                    .forEach(listed::add);
        }
        assertThat(listed).isNotEmpty();

        assertThat(listed.stream().filter(name -> sources.stream().noneMatch(source -> source.contains(name))))
                .as("names in poms without a class")
                .isEmpty();
    }

    private static String slashed(Path file) {
        return file.toString().replace('\\', '/');
    }
}
