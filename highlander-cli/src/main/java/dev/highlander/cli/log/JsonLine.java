package dev.highlander.cli.log;

import java.io.StringWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes one JSON object on one line, without the many classes that an object mapper loads. */
public final class JsonLine {
    private static final JsonFactory FACTORY = new JsonFactory();

    private JsonLine() {}

    /** The line for a log event. {@code details} become fields of their own, and an empty {@code stack} is left out. */
    static String of(Instant at, String level, String logger, String message, Map<String, ?> details, String stack) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("time", at.truncatedTo(ChronoUnit.MILLIS));
        fields.put("level", level);
        fields.put("logger", logger);
        fields.put("message", message);
        fields.putAll(details);
        if (!stack.isEmpty()) {
            fields.put("stack", stack);
        }
        return of(fields);
    }

    /** Writes null, {@code Long}, {@code Boolean}, lists and maps as their JSON types, and all other values as strings. */
    public static String of(Map<String, ? extends @Nullable Object> fields) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(json, fields);
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, @Nullable Object value) {
        if (value instanceof Map<?, ?> fields) {
            json.writeStartObject();
            fields.forEach((name, field) -> {
                json.writeName(name.toString());
                write(json, field);
            });
            json.writeEndObject();
        } else if (value instanceof List<?> items) {
            json.writeStartArray();
            items.forEach(item -> write(json, item));
            json.writeEndArray();
        } else if (value instanceof Long number) {
            json.writeNumber(number);
        } else if (value instanceof Boolean truth) {
            json.writeBoolean(truth);
        } else {
            json.writeString(value == null ? null : value.toString());
        }
    }
}
