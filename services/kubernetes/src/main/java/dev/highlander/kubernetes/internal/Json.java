package dev.highlander.kubernetes.internal;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** A value of JSON: a map, a list, a text, a number or a boolean. A part that is missing, or of another type, reads as empty. */
public final class Json {
    private static final JsonFactory FACTORY =
            JsonFactory.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();
    /** The test in a JSON patch compares texts byte by byte, so they must be escaped exactly as the API server does it. */
    private static final Pattern ESCAPED_BY_GO = Pattern.compile("[<>&\\u2028\\u2029]");

    private final @Nullable Object value;

    private Json(@Nullable Object value) {
        this.value = value;
    }

    /** Returns an empty value if {@code text} is not JSON, such as a proxy's error page. */
    public static Json parse(String text) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            return new Json(parser.nextToken() == null ? null : read(parser));
        } catch (JacksonException _) {
            return new Json(null);
        }
    }

    private static @Nullable Object read(JsonParser parser) {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            Map<String, Json> fields = new LinkedHashMap<>();
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                fields.put(name, new Json(read(parser)));
            }
            return fields;
        }
        if (token == JsonToken.START_ARRAY) {
            List<Json> elements = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                elements.add(new Json(read(parser)));
            }
            return elements;
        }
        if (token.isNumeric()) {
            return parser.getNumberValue();
        }
        if (token.isBoolean()) {
            return parser.getBooleanValue();
        }
        return token == JsonToken.VALUE_NULL ? null : parser.getString();
    }

    /** Writes a value, whose maps and lists may contain instances of this class. */
    public static String write(Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(value, out);
        }
        return ESCAPED_BY_GO
                .matcher(text.toString())
                .replaceAll(found -> "\\\\u%04x".formatted(found.group().codePointAt(0)));
    }

    private static void write(@Nullable Object value, JsonGenerator out) {
        if (value instanceof Json json) {
            write(json.value, out);
        } else if (value instanceof Map<?, ?> fields) {
            out.writeStartObject();
            fields.forEach((name, field) -> write(field, out.writeName(String.valueOf(name))));
            out.writeEndObject();
        } else if (value instanceof List<?> elements) {
            out.writeStartArray();
            elements.forEach(element -> write(element, out));
            out.writeEndArray();
        } else if (value instanceof String text) {
            out.writeString(text);
        } else {
            out.writeRawValue(String.valueOf(value));
        }
    }

    /** Returns the value at a path of field names. */
    public Json at(String... path) {
        Json at = this;
        for (String name : path) {
            at = at.fields().getOrDefault(name, new Json(null));
        }
        return at;
    }

    public String text(String... path) {
        return at(path).value instanceof String text ? text : "";
    }

    public long number(String... path) {
        return at(path).value instanceof Number number ? number.longValue() : 0;
    }

    @SuppressWarnings("unchecked") // only read makes maps
    public Map<String, Json> fields() {
        return value instanceof Map<?, ?> ? (Map<String, Json>) value : Map.of();
    }

    @SuppressWarnings("unchecked") // only read makes lists
    public List<Json> elements() {
        return value instanceof List<?> ? (List<Json>) value : List.of();
    }

    @Override
    public String toString() {
        return write(this);
    }
}
