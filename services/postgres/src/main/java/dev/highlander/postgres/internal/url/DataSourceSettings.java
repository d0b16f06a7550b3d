package dev.highlander.postgres.internal.url;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;
import org.postgresql.ds.common.BaseDataSource;

/**
 * Reads the URL and the log-in of a data source from its getters, by the names that pools use. It takes no connection,
 * unless only the driver knows the address.
 */
public final class DataSourceSettings {
    private static final List<String> URLS = List.of("getJdbcUrl", "getUrl", "getURL");
    private static final List<String> USERS =
            List.of("getOverrideDefaultUser", "getUsername", "getUserName", "getUser");
    private static final List<String> PASSWORDS = List.of("getOverrideDefaultPassword", "getPassword");
    private static final List<String> INNER = List.of("getDataSource", "getTargetDataSource", "getWrappedDataSource");
    private static final List<String> MORE =
            List.of("getDataSourceProperties", "getDbProperties", "getConnectionProperties", "getProperties");
    /** The pools for which a wrapper without such getters is asked. */
    private static final List<String> POOLS = List.of(
            "com.zaxxer.hikari.HikariDataSource",
            "org.apache.tomcat.jdbc.pool.DataSource",
            "org.apache.commons.dbcp2.BasicDataSource",
            "com.mchange.v2.c3p0.ComboPooledDataSource",
            "io.agroal.api.AgroalDataSource");

    private DataSourceSettings() {}

    /** The settings of {@code source} or of the one that it wraps; null if neither has them. */
    public static @Nullable ParsedUrl read(DataSource source) {
        Object agroal =
                path(source, "getConfiguration", "connectionPoolConfiguration", "connectionFactoryConfiguration");
        if (agroal != null && value(agroal, "jdbcUrl") instanceof String url) {
            return parse(source, url, ofAgroal(agroal));
        }
        // Tomcat's pool hides its own password. Its pool properties show it.
        Object pool = value(source, "getPoolProperties");
        Object settings = pool == null ? source : pool;
        Properties beside = beside(settings);
        String url = text(settings, URLS);
        if (url != null) {
            return parse(source, url, beside);
        }
        DataSource inner = inner(source, settings);
        ParsedUrl found = inner == null ? null : read(inner);
        if (found == null) {
            return null;
        }
        // The user of the outer one wins.
        Properties all = found.properties();
        all.putAll(beside);
        return found.withProperties(all);
    }

    private static ParsedUrl parse(DataSource source, String url, Properties beside) {
        if (!ContainerUrl.isOne(url)) {
            return DatabaseUrlParser.parse(url, System.getenv(), beside);
        }
        try (Connection connection = source.getConnection()) {
            return ContainerUrl.read(url, connection);
        } catch (SQLException e) {
            throw unreadable(source, "its container can't be asked where it is", e);
        }
    }

    /** The driver properties that {@code settings} add to the URL. */
    private static Properties beside(Object settings) {
        Properties all = new Properties();
        if (unstartedType(settings) == null) {
            Object more = first(settings, MORE);
            copy(more == null ? hidden(settings) : more, all);
        }
        Object provider = value(settings, "getCredentialsProvider");
        Object logIn = provider == null ? settings : value(provider, "getCredentials");
        if (logIn != null) {
            set(all, PGProperty.USER, text(logIn, USERS));
            set(all, PGProperty.PASSWORD, text(logIn, PASSWORDS));
        }
        return all;
    }

    /** Agroal is the pool of Quarkus. Its security providers make user and password anew each time. */
    private static Properties ofAgroal(Object factory) {
        Properties all = new Properties();
        copy(value(factory, "jdbcProperties"), all);
        List<Object> identity = new ArrayList<>();
        Object principal = value(factory, "principal");
        if (principal != null) {
            identity.add(principal);
        }
        if (value(factory, "credentials") instanceof Collection<?> credentials) {
            identity.addAll(credentials);
        }
        for (Object part : identity) {
            copy(secured(factory, part), all);
        }
        return all;
    }

    private static @Nullable Object secured(Object factory, Object part) {
        if (value(factory, "securityProviders") instanceof Collection<?> providers) {
            for (Object provider : providers) {
                Method method = method(provider.getClass(), "getSecurityProperties", Object.class);
                Object made = method == null ? null : call(provider, method, part);
                if (made != null) {
                    return made;
                }
            }
        }
        return null;
    }

    private static void copy(@Nullable Object from, Properties to) {
        if (from instanceof Properties properties) {
            properties.forEach((name, value) -> to.setProperty(name.toString(), value.toString()));
        }
    }

    /** DBCP keeps these properties, such as {@code sslmode}, in a field without a public getter. */
    private static @Nullable Object hidden(Object settings) {
        for (Class<?> each = settings.getClass(); each != null; each = each.getSuperclass()) {
            try {
                Field field = each.getDeclaredField("connectionProperties");
                field.setAccessible(true);
                return field.get(settings);
            } catch (NoSuchFieldException e) {
                // a superclass may have it
            } catch (ReflectiveOperationException | RuntimeException e) {
                throw unreadable(settings, "its connectionProperties are hidden", e);
            }
        }
        return null;
    }

    private static void set(Properties in, PGProperty property, @Nullable String value) {
        if (value != null) {
            property.set(in, value);
        }
    }

    private static @Nullable DataSource inner(DataSource source, Object settings) {
        if (first(settings, INNER) instanceof DataSource inner && inner != source) {
            return inner;
        }
        String type = unstartedType(settings);
        if (type != null) {
            return unstarted(settings, type);
        }
        DataSource driver = unwrapped(source, BaseDataSource.class);
        for (String pool : POOLS) {
            if (driver == null) {
                driver = unwrapped(source, known(pool, source));
            }
        }
        return driver;
    }

    /** HikariCP may have the class of a data source, and makes one at its first connection. */
    private static @Nullable String unstartedType(Object settings) {
        return text(settings, List.of("getDataSourceClassName"));
    }

    /** Made as the pool makes it, by the pool's own code. */
    private static DataSource unstarted(Object settings, String type) {
        try {
            ClassLoader loader = settings.getClass().getClassLoader();
            DataSource made = Class.forName(type, true, loader)
                    .asSubclass(DataSource.class)
                    .getDeclaredConstructor()
                    .newInstance();
            Class.forName("com.zaxxer.hikari.util.PropertyElf", true, loader)
                    .getMethod("setTargetFromProperties", Object.class, Properties.class)
                    .invoke(null, made, value(settings, "getDataSourceProperties"));
            return made;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            throw unreadable(settings, "its " + type + " can't be made", e);
        }
    }

    private static @Nullable Class<?> known(String type, DataSource to) {
        try {
            return Class.forName(type, false, to.getClass().getClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
            return null;
        }
    }

    private static @Nullable DataSource unwrapped(DataSource source, @Nullable Class<?> type) {
        try {
            return type != null
                            && source.isWrapperFor(type)
                            && source.unwrap(type) instanceof DataSource inner
                            && inner != source
                    ? inner
                    : null;
        } catch (SQLException | RuntimeException | LinkageError e) {
            return null; // it does not tell
        }
    }

    private static @Nullable String text(Object settings, List<String> getters) {
        return first(settings, getters) instanceof String text && !text.isBlank() ? text : null;
    }

    private static @Nullable Object first(Object settings, List<String> getters) {
        for (String getter : getters) {
            Object value = value(settings, getter);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    /** One getter after the other; null as soon as one is missing or gives null. */
    private static @Nullable Object path(Object from, String... getters) {
        Object value = from;
        for (String getter : getters) {
            value = value == null ? null : value(value, getter);
        }
        return value;
    }

    private static @Nullable Object value(Object from, String getter) {
        Method method = method(from.getClass(), getter);
        return method == null ? null : call(from, method);
    }

    /** Finds the method on a public class or interface, because pools and their parts are often anonymous classes. */
    private static @Nullable Method method(Class<?> type, String name, Class<?>... parameters) {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            if (Modifier.isPublic(each.getModifiers())) {
                try {
                    return each.getMethod(name, parameters);
                } catch (NoSuchMethodException e) {
                    break;
                }
            }
        }
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            for (Class<?> one : each.getInterfaces()) {
                Method found = Modifier.isPublic(one.getModifiers()) ? ofInterface(one, name, parameters) : null;
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private static @Nullable Method ofInterface(Class<?> type, String name, Class<?>... parameters) {
        try {
            return type.getMethod(name, parameters);
        } catch (NoSuchMethodException e) {
            return null;
        }
    }

    private static @Nullable Object call(Object on, Method method, Object... arguments) {
        try {
            return method.invoke(on, arguments);
        } catch (IllegalAccessException e) {
            return null;
        } catch (InvocationTargetException e) {
            throw unreadable(on, method.getName() + "() failed", e.getCause());
        }
    }

    public static IllegalArgumentException unreadable(Object source, String why, @Nullable Throwable cause) {
        return new IllegalArgumentException(
                "The settings of the data source, a " + source.getClass().getName() + ", can't be read: " + why
                        + ". Give a url(...), or connections(...) that makes new connections outside of any pool.",
                cause);
    }
}
