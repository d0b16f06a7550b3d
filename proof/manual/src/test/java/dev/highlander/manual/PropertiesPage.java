package dev.highlander.manual;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** Writes Spring's properties from the metadata that the starter has for editors. */
final class PropertiesPage {
    /** The metadata has the default {@code false}, although records are stored without the property. */
    private static final String WITHOUT_DEFAULT = "highlander.postgres.job-records";

    private PropertiesPage() {}

    static String table() throws IOException {
        return Markdown.table(
                List.of("property", "value", "default", "meaning"),
                SpringProperty.all().stream()
                        .map(property -> List.of(
                                Markdown.code(property.name()),
                                values(property.type().replaceFirst("<.*", "")),
                                property.name().equals(WITHOUT_DEFAULT)
                                        ? "not set"
                                        : Markdown.code(property.byDefault()),
                                Markdown.text(property.description()))));
    }

    private static String values(String type) {
        if (type.startsWith("dev.highlander.")) {
            Object[] constants = ClassUtils.resolveClassName(type, null).getEnumConstants();
            return Markdown.codes(Stream.of(constants).map(Object::toString)).toLowerCase(Locale.ROOT);
        }
        return ClassUtils.getShortName(type).toLowerCase(Locale.ROOT);
    }
}
