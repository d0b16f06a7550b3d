package dev.highlander.spring.internal;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ReflectionUtils;

/** Reaches what Spring keeps private, mostly settings that have a setter and no getter. */
public final class PrivateFields {
    private PrivateFields() {}

    /** Like {@link #read}, for a setting without which a singleton would be unsafe. */
    @SuppressWarnings("unchecked")
    public static <T> Optional<T> get(Object object, String name) {
        try {
            return (Optional<T>) read(object, name, Object.class);
        } catch (NoSuchFieldException e) {
            throw new SetupException(
                    "Highlander can't read the " + name + " of this version of "
                            + object.getClass().getName() + ".",
                    "Upgrade Highlander, or use an earlier version of that library.",
                    e);
        }
    }

    /** Like {@link #get}, for a field that is never null. */
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public static <T> T require(Object object, String name) {
        return PrivateFields.<T>get(object, name).orElseThrow();
    }

    public static boolean has(Object object, String name) {
        return ReflectionUtils.findField(object.getClass(), name) != null;
    }

    public static void set(Object object, String name, Object value) {
        new DirectFieldAccessor(object).setPropertyValue(name, value);
    }

    /** Calls a method whose parameters, if any, are generic. */
    public static @Nullable Object call(Object object, String name, Object... arguments) {
        Class<?>[] types = Collections.nCopies(arguments.length, Object.class).toArray(Class<?>[]::new);
        Method method = Objects.requireNonNull(ReflectionUtils.findMethod(object.getClass(), name, types), name);
        ReflectionUtils.makeAccessible(method);
        return ReflectionUtils.invokeMethod(method, object, arguments);
    }

    /**
     * Empty if the field is null.
     *
     * @throws NoSuchFieldException if this version of Spring has no such field, or hides it
     */
    public static <T> Optional<T> read(Object object, String name, Class<T> type) throws NoSuchFieldException {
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
