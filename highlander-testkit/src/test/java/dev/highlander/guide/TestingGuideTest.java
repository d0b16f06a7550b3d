package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The programs of docs/testing.md are tests of this module. */
class TestingGuideTest {
    private static final Path HERE = Path.of("src/test/java/dev/highlander/guide");

    @Test
    void the_programs_of_the_page_are_run() throws Exception {
        List<String> programs = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/testing.md")))
                .results()
                .map(program -> program.group(1))
                .toList();

        assertThat(programs)
                .containsExactly(
                        program("MailRelayTest.java"),
                        program("NightlyReportTest.java"),
                        program("GrantedByHandTest.java"),
                        program(Path.of("../services/jdbc/" + HERE).toAbsolutePath() + "/OwnDatabaseTest.java"));
    }

    /** The file without its package. */
    private static String program(String file) throws Exception {
        return Files.readString(HERE.resolve(file)).replaceFirst("^package .*;\n\n", "");
    }
}
