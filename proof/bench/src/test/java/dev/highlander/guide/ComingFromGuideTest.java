package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs of docs/coming-from.md compile, as far as the libraries are here that the benchmark compares with. */
class ComingFromGuideTest {
    private static final Pattern PROGRAM = Pattern.compile("(?s)```java\n(.*?\nclass (\\w+).*?)```");
    private static final List<String> ABSENT =
            List.of("dev.highlander.spring.", "io.fabric8.", "net.javacrumbs.shedlock.spring.", "org.quartz.");

    @TempDir
    Path directory;

    @Test
    void the_programs_of_the_page_compile() throws IOException {
        Matcher programs = PROGRAM.matcher(Files.readString(Path.of("../../docs/coming-from.md")));
        List<String> compiled = new ArrayList<>();
        while (programs.find()) {
            String program = programs.group(1);
            if (ABSENT.stream().noneMatch(program::contains)) {
                Path file = Files.writeString(directory.resolve(programs.group(2) + ".java"), program);
                int status = ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", directory.toString(), file.toString());
                assertThat(status).as(program).isZero();
                compiled.add(programs.group(2));
            }
        }

        assertThat(compiled)
                .containsExactly(
                        "RecurringTasks",
                        "CleanUpJob",
                        "LeaderEvents",
                        "CuratorLeaders",
                        "Singletons",
                        "PodImporter",
                        "SupervisedApp");
    }
}
