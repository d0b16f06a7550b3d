package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.internal.PropertyNameCheck;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.UrlResource;
import org.yaml.snakeyaml.Yaml;

/** The metadata that describes the properties to editors. */
class MetadataTest {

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
    void the_check_for_typos_knows_the_same_properties() throws IOException {
        assertThat(properties().stream().map(property -> (String) property.get("name")))
                .filteredOn(name -> name.startsWith("highlander."))
                .map(name -> name.substring("highlander.".length()))
                .hasSameElementsAs(PropertyNameCheck.KNOWN);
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
