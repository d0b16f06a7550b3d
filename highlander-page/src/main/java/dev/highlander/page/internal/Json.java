package dev.highlander.page.internal;

import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Writes records as JSON, and leaves out empty optionals. It needs no library, because Spring Boot 3 and 4 have different versions of
 * Jackson, and an application's settings must not change this API.
 */
final class Json {
    /** Looking the components up each time would take most of the time. */
    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    private final StringBuilder out = new StringBuilder();

    private Json() {}

    static byte[] bytes(Record value) {
        Json json = new Json();
        json.write(value);
        return json.out.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }

    private void write(Object value) {
        if (value instanceof Record fields) {
            writeFields(fields);
        } else if (value instanceof List<?> items) {
            out.append('[');
            items.forEach(item -> {
                separate();
                write(item);
            });
            out.append(']');
        } else if (value instanceof Number || value instanceof Boolean) {
            out.append(value);
        } else if (value instanceof Enum<?> constant) {
            writeText(constant.name().toLowerCase(Locale.ROOT));
        } else if (value instanceof Instant time) {
            writeText(time.truncatedTo(ChronoUnit.MILLIS).toString());
        } else {
            writeText((String) value);
        }
    }

    private void writeFields(Record fields) {
        out.append('{');
        for (RecordComponent component : COMPONENTS.get(fields.getClass())) {
            valueOf(component, fields).ifPresent(value -> {
                separate();
                writeText(component.getName());
                out.append(':');
                // JavaScript would round a token, which may need all 64 bits.
                write(component.getName().equals("token") ? value.toString() : value);
            });
        }
        out.append('}');
    }

    private static Optional<?> valueOf(RecordComponent component, Record fields) {
        try {
            Object value = component.getAccessor().invoke(fields);
            if (value instanceof OptionalLong number) {
                return number.stream().boxed().findAny();
            }
            return value instanceof Optional<?> optional ? optional : Optional.of(value);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(component + " can't be read.", e);
        }
    }

    private void separate() {
        char last = out.charAt(out.length() - 1);
        if (last != '[' && last != '{') {
            out.append(',');
        }
    }

    private void writeText(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next == '"' || next == '\\') {
                out.append('\\').append(next);
            } else if (Character.isISOControl(next)) {
                out.append("\\u").append(HexFormat.of().toHexDigits(next));
            } else {
                out.append(next);
            }
        }
        out.append('"');
    }
}
