package dev.highlander.explore;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state of a node as bytes, from the private fields of all its objects. So a field that somebody adds is written,
 * too, unless {@link #field} has a rule for it.
 */
@SuppressWarnings("ArrayRecordComponent") // They are compared as arrays.
public abstract class Image {
    /** An image that can be compared. */
    record Bytes(byte[] bytes) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Bytes image && Arrays.equals(bytes, image.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }
    }

    private record Named(Field field, String name) {}

    private static final Map<Class<?>, List<Named>> FIELDS = new ConcurrentHashMap<>();

    private final IdentityHashMap<Object, Integer> met = new IdentityHashMap<>();
    private byte[] bytes = new byte[256];
    private int length;

    /** An empty image. */
    protected Image() {}

    /**
     * Writes a field. Fields that never change can be left out, and so can those that are written before they are read.
     *
     * @param name the simple name of the class that declares it, a dot and its own name
     */
    protected abstract void field(String name, Object owner, @Nullable Object value);

    /** Returns the bytes that were written. */
    public final byte[] bytes() {
        return Arrays.copyOf(bytes, length);
    }

    /** Writes a number. */
    protected final void write(long value) {
        if (length + 10 > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * bytes.length);
        }
        long left = (value << 1) ^ (value >> 63);
        while ((left & ~0x7FL) != 0) {
            bytes[length++] = (byte) (left | 0x80);
            left >>>= 7;
        }
        bytes[length++] = (byte) left;
    }

    /** Writes an object with all that belongs to it. */
    protected void any(@Nullable Object value) {
        if (value == null) {
            write(-1);
        } else if (value instanceof Number number) {
            write(number.longValue());
        } else if (value instanceof Boolean truth) {
            write(truth ? 1 : 0);
        } else if (value instanceof Enum<?> one) {
            write(one.name().hashCode());
        } else if (value instanceof String text) {
            byte[] raw = text.getBytes(StandardCharsets.UTF_8);
            write(raw.length);
            for (byte each : raw) {
                write(each);
            }
        } else if (value instanceof UUID id) {
            write(id.getMostSignificantBits());
            write(id.getLeastSignificantBits());
        } else if (value instanceof Collection<?> many) {
            write(many.size());
            if (many.getClass() == HashSet.class) {
                many.stream().map(this::cut).sorted(Arrays::compare).forEach(this::paste);
            } else {
                many.forEach(this::any);
            }
        } else if (value instanceof Map<?, ?> map) {
            map(map);
        } else if (value instanceof Optional<?> optional) {
            any(optional.orElse(null));
        } else {
            object(value);
        }
    }

    /** The order of a hash map has no meaning. */
    private void map(Map<?, ?> map) {
        write(map.size());
        if (map.getClass() != HashMap.class || map.size() == 1) {
            map.forEach((key, value) -> {
                any(key);
                any(value);
            });
            return;
        }
        record Entry(byte[] key, @Nullable Object value) {}
        map.entrySet().stream()
                .map(each -> new Entry(cut(each.getKey()), each.getValue()))
                .sorted((a, b) -> Arrays.compare(a.key, b.key))
                .forEach(each -> {
                    paste(each.key);
                    any(each.value);
                });
    }

    /** Returns the bytes of an object without adding them to the image. */
    private byte[] cut(@Nullable Object value) {
        int from = length;
        any(value);
        byte[] cut = Arrays.copyOfRange(bytes, from, length);
        length = from;
        return cut;
    }

    private void paste(byte[] cut) {
        while (length + cut.length > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * bytes.length);
        }
        System.arraycopy(cut, 0, bytes, length, cut.length);
        length += cut.length;
    }

    private void object(Object value) {
        Class<?> type = value.getClass();
        if (!type.getName().startsWith("dev.highlander.") || type.isHidden()) {
            throw new IllegalStateException("Nothing is known about how to write " + type.getName()
                    + ". Add a rule for the field that has it.");
        }
        if (!type.isRecord()) {
            Integer before = met.putIfAbsent(value, met.size());
            if (before != null) {
                write(before);
                return;
            }
            write(-2);
        }
        write(type.getName().hashCode());
        for (Named each : FIELDS.computeIfAbsent(type, Image::fieldsOf)) {
            try {
                field(each.name, value, each.field.get(value));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private static List<Named> fieldsOf(Class<?> type) {
        List<Named> fields = new ArrayList<>();
        for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
                    field.setAccessible(true);
                    fields.add(new Named(field, each.getSimpleName() + "." + field.getName()));
                }
            }
        }
        return fields;
    }
}
