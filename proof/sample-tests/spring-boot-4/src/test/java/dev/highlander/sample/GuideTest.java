package dev.highlander.sample;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;

/** The guide shows the settings and the table of the sample, and the poms name the versions that are tested here. */
class GuideTest {
    private static final String GUIDES = "../../../docs/spring/";
    private static final String MAIN = "../../../samples/spring-boot/src/main/";

    @Test
    void the_settings_of_the_guide_are_the_ones_that_are_used_here() throws IOException {
        assertThat(blocks(GUIDES + "actuator.md", "(?s)```yaml\n(.*?)```"))
                .hasSize(1)
                .isEqualTo(blocks(MAIN + "resources/application.yaml", "(?s)# guide\n(.*?)# end"));
    }

    @Test
    void the_table_of_the_guide_is_the_one_that_is_made_here() throws IOException {
        assertThat(blocks(GUIDES + "loops.md", "(?s)```sql\n(.*?)```"))
                .contains(
                        Files.readString(Path.of(MAIN + "resources/schema.sql")).strip());
    }

    @Test
    void the_poms_name_this_version_of_highlander_and_of_boot() throws IOException {
        String version = blocks("../../../pom.xml", "<version>(.*?)</version>").get(0);
        for (String sample : List.of("cdi", "java", "lock-service", "micronaut", "quarkus", "spring-boot")) {
            assertThat(blocks(
                            "../../../samples/" + sample + "/pom.xml",
                            "<highlander.version>(.*?)</highlander.version>"))
                    .containsExactly(version);
        }
        assertThat(Files.readString(Path.of("../../../samples/spring-boot/pom.xml")))
                .containsPattern("[ >]" + Pattern.quote(SpringBootVersion.getVersion()) + "[ <]");
    }

    private static List<String> blocks(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of(file)))
                .results()
                .map(result -> result.group(1).strip())
                .toList();
    }
}
