package dev.highlander.compatibility;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Describes JSON with a line for each field, such as {@code status .keys[].token number}. */
public final class JsonFields {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private JsonFields() {}

    /** The fields and their types. */
    public static List<String> types(String name, String json) {
        return lines(name + " ", MAPPER.readTree(json), JsonFields::type);
    }

    /** The fields and their values. */
    public static List<String> values(String name, String json) {
        return lines(name + " ", MAPPER.readTree(json), JsonNode::toString);
    }

    /** Like {@link #types}, for JSON that is made of {@link Samples}. It also shows how constants and times are written. */
    public static List<String> ofSample(String name, String json) {
        return lines(
                name + " ",
                MAPPER.readTree(json),
                value -> value.isString() && !value.asString().equals(Samples.TEXT) ? value.toString() : type(value));
    }

    private static String type(JsonNode value) {
        return value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    private static List<String> lines(String path, JsonNode json, Function<JsonNode, String> describe) {
        List<String> lines = new ArrayList<>();
        if (json.isObject()) {
            json.properties()
                    .forEach(field -> lines.addAll(lines(path + "." + field.getKey(), field.getValue(), describe)));
        } else if (json.isArray()) {
            json.forEach(item -> lines.addAll(lines(path + "[]", item, describe)));
        } else {
            lines.add(path + " " + describe.apply(json));
        }
        return lines;
    }
}
