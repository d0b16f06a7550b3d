package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.UrlResource;
import org.yaml.snakeyaml.Yaml;

/** What editors are told of the properties, and what the guide's page says of them. */
class MetadataTest {
    private static final String PAGE = "../../docs/spring-boot.md";

    @Test
    void every_property_is_described() throws IOException {
        assertThat(properties()).hasSizeGreaterThan(25).allSatisfy(property -> {
            assertThat((String) property.get("description"))
                    .as("%s", property.get("name"))
                    .endsWith(".");
            assertThat(property.get("type")).isNotNull();
        });
    }

    @Test
    void what_boot_looks_for_by_name_is_there_too() throws IOException {
        assertThat(properties())
                .extracting(property -> property.get("name"))
                .contains(
                        "management.endpoint.highlander.access",
                        "management.health.highlander.enabled",
                        "management.info.highlander.enabled");
    }

    @Test
    void the_guides_table_has_every_property_and_no_other() throws IOException {
        TreeSet<String> told = new TreeSet<>();
        Pattern.compile("(?m)^\\| (`highlander\\.[^|]*) \\|")
                .matcher(Files.readString(Path.of(PAGE)))
                .results()
                .forEach(row -> {
                    String prefix = "";
                    for (String cell : row.group(1).replace("`", "").split(", ", -1)) {
                        String name = cell.startsWith(".") ? prefix + cell : cell;
                        prefix = name.substring(0, name.lastIndexOf('.', name.length() - 3));
                        told.add(name.replace(".*", ""));
                    }
                });

        assertThat(properties().stream()
                        .map(property -> (String) property.get("name"))
                        .filter(name -> name.startsWith("highlander.")))
                .containsExactlyInAnyOrderElementsOf(told);
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> properties() throws IOException {
        List<Map<String, Object>> found = new ArrayList<>();
        for (URL one : Collections.list(HighlanderProperties.class
                .getClassLoader()
                .getResources("META-INF/spring-configuration-metadata.json"))) {
            String text = new UrlResource(one).getContentAsString(StandardCharsets.UTF_8);
            if (text.contains("\"highlander.enabled\"")) {
                // JSON is YAML too, except for its escaped slashes.
                Map<String, Object> metadata = new Yaml().load(text.replace("\\/", "/"));
                found.addAll((List<Map<String, Object>>) metadata.get("properties"));
            }
        }
        return found;
    }
}
