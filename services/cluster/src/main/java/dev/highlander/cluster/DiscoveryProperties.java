package dev.highlander.cluster;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jgroups.annotations.Property;
import org.jgroups.protocols.Discovery;
import org.jgroups.stack.Configurator;
import org.jgroups.util.StackType;
import org.jgroups.util.Util;

/**
 * Sets the properties that a discovery protocol takes from system properties and the environment. An example is the address of
 * the API server for {@code KUBE_PING}.
 *
 * <p>A protocol needs them in {@code init()}. JGroups sets them before {@code init()} if the stack comes from a file, but only
 * afterwards if a program makes the stack.
 */
final class DiscoveryProperties {
    private DiscoveryProperties() {}

    /** Keeps properties that the program has set. {@code bound} is the address of this node. */
    static Discovery fillIn(Discovery discovery, InetAddress bound) {
        Map<Field, Object> set = setByProgram(discovery);
        try {
            Configurator.initializeAttrs(
                    discovery, new HashMap<>(), bound instanceof Inet6Address ? StackType.IPv6 : StackType.IPv4);
        } catch (Exception e) {
            throw new IllegalStateException(
                    discovery.getName() + " can't read one of its properties from the environment: " + e.getMessage(),
                    e);
        }
        set.forEach((field, value) -> Util.setField(field, discovery, value));
        return discovery;
    }

    /** Returns the properties that differ from their defaults. */
    private static Map<Field, Object> setByProgram(Discovery discovery) {
        Map<Field, Object> set = new HashMap<>();
        Object untouched;
        try {
            Constructor<? extends Discovery> constructor = discovery.getClass().getDeclaredConstructor();
            constructor.setAccessible(true);
            untouched = constructor.newInstance();
        } catch (ReflectiveOperationException | RuntimeException _) {
            return set; // Nothing to compare with. System properties win, as usual in JGroups.
        }
        for (Field field : Util.getAllDeclaredFieldsWithAnnotations(discovery.getClass(), Property.class)) {
            Object value = Util.getField(field, discovery);
            if (value != null && !Objects.equals(value, Util.getField(field, untouched))) {
                set.put(field, value);
            }
        }
        return set;
    }
}
