package dev.highlander.jdbc.internal.loan;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** Makes proxies with all public interfaces of their targets, because applications cast to their driver's interfaces. */
final class Proxies {
    /** By the class of the target. Empty if an interface is sealed, conflicts with another, or needs a missing class. */
    private static final ClassValue<Optional<Constructor<?>>> CONSTRUCTORS = new ClassValue<>() {
        @Override
        protected Optional<Constructor<?>> computeValue(Class<?> type) {
            try {
                Object sample = Proxy.newProxyInstance(type.getClassLoader(), interfacesOf(type), (self, _, _) -> self);
                return Optional.of(sample.getClass().getConstructor(InvocationHandler.class));
            } catch (IllegalArgumentException | NoSuchMethodException | LinkageError _) {
                return Optional.empty();
            }
        }
    };

    private Proxies() {}

    /** Returns a proxy with all interfaces of {@code target}, or else with {@code type} alone. */
    static Object of(Object target, Class<?> type, InvocationHandler handler) {
        Constructor<?> constructor = CONSTRUCTORS.get(target.getClass()).orElse(null);
        try {
            return constructor != null
                    ? constructor.newInstance(handler)
                    : Proxy.newProxyInstance(Proxies.class.getClassLoader(), new Class<?>[] {type}, handler);
        } catch (ReflectiveOperationException _) { // the proxy's module does not export its class
            return Proxy.newProxyInstance(target.getClass().getClassLoader(), interfacesOf(target.getClass()), handler);
        }
    }

    /** Those of JDBC come first, so that a method which a driver declares again still arrives as that of JDBC. */
    private static Class<?>[] interfacesOf(Class<?> type) {
        Set<Class<?>> all = new LinkedHashSet<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            collect(each, all);
        }
        return all.stream()
                .sorted(Comparator.comparing(each -> !each.getPackageName().equals("java.sql")))
                .toArray(Class<?>[]::new);
    }

    private static void collect(Class<?> type, Set<Class<?>> interfaces) {
        for (Class<?> each : type.getInterfaces()) {
            if (Modifier.isPublic(each.getModifiers()) && each.getModule().isExported(each.getPackageName())) {
                interfaces.add(each);
            }
            collect(each, interfaces);
        }
    }
}
