package dev.highlander.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** Fills records with made-up values, so that a test sees each field that they have, including one that is added later. */
public final class Samples {
    static final String TEXT = "sample";

    /** No enum in a sample may have more constants than this. */
    private static final int COUNT = 16;

    private final int number;

    private Samples(int number) {
        this.number = number;
    }

    /** Together, the samples have each constant of each enum, and each optional value both present and empty. */
    public static <T> List<T> of(Class<T> type) {
        return IntStream.rangeClosed(0, COUNT)
                .mapToObj(number -> type.cast(new Samples(number).value(type)))
                .toList();
    }

    private Object value(Type type) {
        boolean isPresent = number < COUNT;
        Class<?> raw = (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
        if (raw.isEnum()) {
            Object[] constants = Objects.requireNonNull(raw.getEnumConstants());
            assertThat(constants).hasSizeLessThanOrEqualTo(COUNT);
            return constants[number % constants.length];
        }
        return switch (raw.getSimpleName()) {
            case "String" -> TEXT;
            case "Key" -> Key.of(TEXT);
            case "Instant" -> Instant.EPOCH;
            case "boolean", "Boolean" -> true;
            case "int" -> 1;
            case "long", "Long" -> 1L;
            case "OptionalInt" -> isPresent ? OptionalInt.of(1) : OptionalInt.empty();
            case "OptionalLong" -> isPresent ? OptionalLong.of(1) : OptionalLong.empty();
            case "Optional" -> isPresent ? Optional.of(argument(type, 0)) : Optional.empty();
            case "List" -> List.of(argument(type, 0));
            case "Map" -> Map.of(argument(type, 0), argument(type, 1));
            default -> filled(raw);
        };
    }

    private Object argument(Type generic, int index) {
        return value(((ParameterizedType) generic).getActualTypeArguments()[index]);
    }

    private Object filled(Class<?> type) {
        List<RecordComponent> fields =
                List.of(Objects.requireNonNull(type.getRecordComponents(), "Add a sample for " + type));
        try {
            return type.getConstructor(
                            fields.stream().map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(fields.stream()
                            .map(field -> value(field.getGenericType()))
                            .toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("Add a sample for " + type, e);
        }
    }
}
