package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code proof/spec} speaks of code that is there. */
class SpecificationTest {
    private static final List<String> PACKAGES = List.of(
            "dev.highlander.postgres.internal.protocol.",
            "dev.highlander.postgres.internal.session.",
            "dev.highlander.internal.lifeline.",
            "dev.highlander.postgres.",
            "dev.highlander.internal.singleton.",
            "dev.highlander.spi.",
            "dev.highlander.lock.",
            "dev.highlander.");
    private static final Pattern NAME = Pattern.compile("`([A-Z][A-Za-z]+)\\.([A-Za-z_]+)`");

    /** Leaves out the first table, which names classes of other modules. {@code RuleTableTest} checks that one. */
    private static String read() throws IOException {
        String page =
                Files.readString(Path.of(System.getProperty("basedir", "."), "..", "..", "proof", "spec", "README.md"));
        return page.substring(page.indexOf("## Postgres"));
    }

    private static Class<?> find(String simpleName) {
        for (String prefix : PACKAGES) {
            try {
                return Class.forName(prefix + simpleName);
            } catch (ClassNotFoundException e) {
                // In another package, then.
            }
        }
        throw new AssertionError("no class " + simpleName);
    }

    private static List<String> membersOf(Class<?> type) {
        List<String> names = new ArrayList<>();
        Stream.of(type.getDeclaredMethods()).forEach(method -> names.add(method.getName()));
        Stream.of(type.getDeclaredFields()).forEach(field -> names.add(field.getName()));
        Stream.of(type.getDeclaredClasses()).forEach(nested -> {
            names.add(nested.getSimpleName());
            if (nested.isEnum()) {
                Arrays.stream(nested.getEnumConstants()).forEach(constant -> names.add(constant.toString()));
            }
        });
        return names;
    }

    @Test
    void every_method_that_it_names_is_there() throws IOException {
        List<MatchResult> names = NAME.matcher(read()).results().toList();
        assertThat(names).hasSizeGreaterThan(20);
        for (MatchResult name : names) {
            assertThat(membersOf(find(name.group(1)))).as(name.group(1)).contains(name.group(2));
        }
    }
}
