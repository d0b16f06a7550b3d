package dev.highlander.jdbc.internal.connection;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Calls the getters of pools and drivers by name, so that Highlander depends on none of them. A missing getter gives null. */
public enum Getters {
    /** For a log-in, which must not rest on a guess: only public API counts, and a getter that fails is an error. */
    STRICT,
    /** For identifying a database or a warning: the getters of a non-public class count too, and a getter that fails is skipped. */
    LENIENT;

    /** The lenient getters of each class, because each borrow calls one on some pools and drivers. */
    private static final ClassValue<Map<String, Optional<Method>>> KNOWN = new ClassValue<>() {
        @Override
        protected Map<String, Optional<Method>> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    /** Returns the first value of these getters that is {@code wanted}. */
    @Nullable
    Object first(Object from, List<String> getters, Predicate<Object> wanted) {
        for (String getter : getters) {
            Object value = value(from, getter);
            if (value != null && wanted.test(value)) {
                return value;
            }
        }
        return null;
    }

    public boolean exists(Object on, String getter) {
        return method(on.getClass(), getter, new Class<?>[0]) != null;
    }

    /** Calls each getter on the value of the one before. */
    public @Nullable Object value(Object from, String... getters) {
        Object value = from;
        for (String getter : getters) {
            value = value == null ? null : call(value, getter);
        }
        return value;
    }

    /** Calls a method whose parameters are all of the type {@code Object}. */
    @Nullable
    Object call(Object on, String name, Object... arguments) {
        Class<?>[] parameters = new Class<?>[arguments.length];
        Arrays.fill(parameters, Object.class);
        Method method = this == LENIENT && arguments.length == 0
                ? KNOWN.get(on.getClass())
                        .computeIfAbsent(name, _ -> Optional.ofNullable(method(on.getClass(), name, parameters)))
                        .orElse(null)
                : method(on.getClass(), name, parameters);
        try {
            return method == null ? null : method.invoke(on, arguments);
        } catch (IllegalAccessException _) {
            return null;
        } catch (InvocationTargetException e) {
            if (this == LENIENT) {
                return null;
            }
            throw PoolSettings.unreadable(on, name + "() failed", e.getCause());
        }
    }

    /** Looks in superclasses and interfaces too, because pools and their parts are often anonymous classes. */
    private @Nullable Method method(Class<?> type, String name, Class<?>[] parameters) {
        List<Class<?>> classes = new ArrayList<>();
        List<Class<?>> interfaces = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            classes.add(each);
            interfaces.addAll(List.of(each.getInterfaces()));
        }
        classes.addAll(interfaces);
        for (Class<?> each : classes) {
            if (this == STRICT && !Modifier.isPublic(each.getModifiers())) {
                continue;
            }
            try {
                Method method = each.getMethod(name, parameters);
                if (this == STRICT || method.trySetAccessible()) {
                    return method;
                }
            } catch (NoSuchMethodException _) {
                // Another of these types may have it.
            } catch (LinkageError e) { // some method of this type names a class of an absent library
                if (this == STRICT) {
                    throw e;
                }
            }
        }
        return null;
    }
}
