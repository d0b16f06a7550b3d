package dev.highlander.spring.internal;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ReflectionUtils;

/** Reaches what Spring keeps private, mostly settings that have a setter and no getter. */
public final class PrivateFields {
    private PrivateFields() {}

    /** Like {@link #read}, for a setting without which a singleton would be unsafe. */
    @SuppressWarnings("unchecked")
    public static <T> Optional<T> get(Object object, LibraryName name) {
        try {
            return (Optional<T>) read(object, name, Object.class);
        } catch (NoSuchFieldException e) {
            throw new SetupException(
                    "Highlander can't read " + name.fullName() + " in this version of Spring.",
                    TestedVersions.REMEDY,
                    e);
        }
    }

    /** Like {@link #get}, for a field that is never null. */
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public static <T> T require(Object object, LibraryName name) {
        return PrivateFields.<T>get(object, name).orElseThrow();
    }

    public static boolean has(Object object, LibraryName name) {
        return ReflectionUtils.findField(object.getClass(), name.member()) != null;
    }

    public static void set(Object object, LibraryName name, Object value) {
        new DirectFieldAccessor(object).setPropertyValue(name.member(), value);
    }

    public static @Nullable Object call(Object object, LibraryName name, Object... arguments) {
        Method method = name.method().orElseThrow();
        ReflectionUtils.makeAccessible(method);
        return ReflectionUtils.invokeMethod(method, object, arguments);
    }

    /**
     * Empty if the field is null.
     *
     * @throws NoSuchFieldException if this version of Spring has no such field, or hides it
     */
    public static <T> Optional<T> read(Object object, LibraryName name, Class<T> type) throws NoSuchFieldException {
        Field field = ReflectionUtils.findField(object.getClass(), name.member());
        if (field == null) {
            throw new NoSuchFieldException(name.fullName());
        }
        try {
            ReflectionUtils.makeAccessible(field);
            return Optional.ofNullable(type.cast(ReflectionUtils.getField(field, object)));
        } catch (InaccessibleObjectException | ClassCastException e) {
            throw new NoSuchFieldException(name.fullName() + ": " + e);
        }
    }
}
