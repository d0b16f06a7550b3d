package dev.highlander.spring.internal.scheduled;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.Optional;
import org.springframework.util.ReflectionUtils;

/** Reads settings for which Spring has a setter and no getter. */
final class Fields {
    private Fields() {}

    /**
     * Empty if the field is null.
     *
     * @throws NoSuchFieldException if this version of Spring has no such field, or hides it
     */
    static <T> Optional<T> read(Object object, String name, Class<T> type) throws NoSuchFieldException {
        Field field = ReflectionUtils.findField(object.getClass(), name);
        if (field == null) {
            throw new NoSuchFieldException(name);
        }
        try {
            ReflectionUtils.makeAccessible(field);
            return Optional.ofNullable(type.cast(ReflectionUtils.getField(field, object)));
        } catch (InaccessibleObjectException | ClassCastException e) {
            throw new NoSuchFieldException(name + ": " + e);
        }
    }
}
