package dev.highlander.manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A property in the metadata that the starter has for editors. The default is empty if there is none. */
record SpringProperty(String name, String type, String byDefault, String description) {
    static List<SpringProperty> all() throws IOException {
        List<SpringProperty> all = new ArrayList<>();
        for (URL file : Collections.list(
                SpringProperty.class.getClassLoader().getResources("META-INF/spring-configuration-metadata.json"))) {
            try (InputStream in = file.openStream()) {
                String text = new String(in.readAllBytes(), UTF_8);
                if (text.contains("highlander")) {
                    JsonMapper.shared().readTree(text).path("properties").forEach(property -> all.add(of(property)));
                }
            }
        }
        all.sort(Comparator.comparing(SpringProperty::name));
        return all;
    }

    private static SpringProperty of(JsonNode property) {
        return new SpringProperty(
                property.path("name").asString(),
                property.path("type").asString(),
                property.path("defaultValue").asString(""),
                property.path("description").asString());
    }

    /** Whether {@code given} is this property, or an element of it. */
    boolean takes(String given) {
        return given.equals(name)
                || (type.startsWith("java.util.Map") && given.startsWith(name + "."))
                || (type.startsWith("java.util.List") && given.startsWith(name + "["));
    }
}
