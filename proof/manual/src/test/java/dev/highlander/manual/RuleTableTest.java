package dev.highlander.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The table of safety rules in {@code proof/spec} follows when a method or a test is renamed. */
class RuleTableTest {
    private static final Pattern NAME = Pattern.compile("`([A-Z]\\w+)(?:\\.(\\w+))?`");

    @Test
    void each_class_and_member_that_it_names_exists() throws IOException {
        String page = Files.readString(Checkout.ROOT.resolve("proof/spec/README.md"));
        List<MatchResult> names = NAME.matcher(page.substring(0, page.indexOf("## Postgres")))
                .results()
                .toList();
        List<Path> sources = Checkout.files(".java");
        assertThat(names).isNotEmpty();

        for (MatchResult name : names) {
            Pattern declaration = Pattern.compile(
                    "\\w>? " + Objects.requireNonNullElse(name.group(2), name.group(1)) + "(\\(| =| \\{| extends)");
            boolean exists = false;
            for (Path source : sources) {
                exists |= source.endsWith(name.group(1) + ".java")
                        && declaration.matcher(Files.readString(source)).find();
            }
            assertThat(exists).as(name.group()).isTrue();
        }
    }
}
