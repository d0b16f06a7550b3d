package dev.highlander.jdbc.datasource;

import dev.highlander.jdbc.internal.connection.DetachedCall;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A proxy for a {@link TermConnection}, or for one of its statements, result sets or metadata. Calls that may wait for the
 * server go through that connection. Calls for a single row or parameter go straight to the driver, because there are millions
 * of them.
 */
final class JdbcProxy implements InvocationHandler {
    private static final Set<Class<?>> WRAPPED = Set.of(
            Statement.class, PreparedStatement.class, CallableStatement.class, ResultSet.class, DatabaseMetaData.class);

    private static final Set<String> LOCAL =
            Set.of("isClosed", "unwrap", "isWrapperFor", "toString", "addBatch", "wasNull", "findColumn");

    /** All public interfaces of a class. A proxy needs them, because applications cast to their driver's interfaces. */
    private static final ClassValue<Class<?>[]> INTERFACES = new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
            Set<Class<?>> all = new LinkedHashSet<>();
            for (Class<?> each = type; each != null; each = each.getSuperclass()) {
                collect(each, all);
            }
            return all.toArray(Class<?>[]::new);
        }
    };

    private final TermConnection owner;
    private final Object target;

    /** The proxy that returned this one. */
    private final @Nullable Object parent;

    /** How many rows of a result set the driver has in memory; negative before the first row. */
    private long rowsAtHand = -1;

    private JdbcProxy(TermConnection owner, Object target, @Nullable Object parent) {
        this.owner = owner;
        this.target = target;
        this.parent = parent;
    }

    static Connection of(TermConnection owner, Connection target) {
        return (Connection) new JdbcProxy(owner, target, null).as(Connection.class);
    }

    /** Returns the owner of {@code connection}, if the connection is such a proxy and is still tied to a term. */
    static Optional<TermConnection> owner(Connection connection) {
        return Proxy.isProxyClass(connection.getClass())
                        && Proxy.getInvocationHandler(connection) instanceof JdbcProxy handler
                        && handler.owner.isTied()
                ? Optional.of(handler.owner)
                : Optional.empty();
    }

    private static void collect(Class<?> type, Set<Class<?>> interfaces) {
        for (Class<?> each : type.getInterfaces()) {
            if (Modifier.isPublic(each.getModifiers()) && each.getModule().isExported(each.getPackageName())) {
                interfaces.add(each);
            }
            collect(each, interfaces);
        }
    }

    /** Returns a proxy with all interfaces of the target, or else with {@code type} alone. */
    private Object as(Class<?> type) {
        try {
            return Proxy.newProxyInstance(target.getClass().getClassLoader(), INTERFACES.get(target.getClass()), this);
        } catch (IllegalArgumentException | LinkageError e) {
            // An interface is sealed, conflicts with another, or needs a missing class.
            return Proxy.newProxyInstance(JdbcProxy.class.getClassLoader(), new Class<?>[] {type}, this);
        }
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
            throws SQLException {
        try {
            return answer(self, method, arguments);
        } catch (SQLException e) {
            // This method declares only a subclass, so its caller would get an UndeclaredThrowableException.
            throw method.getName().equals("setClientInfo") && !(e instanceof SQLClientInfoException)
                    ? new SQLClientInfoException(e.getMessage(), e.getSQLState(), Map.of(), e)
                    : e;
        }
    }

    private @Nullable Object answer(Object self, Method method, @Nullable Object @Nullable [] arguments)
            throws SQLException {
        String name = method.getName();
        if (name.equals("equals")) {
            return arguments != null && standsForTheSame(arguments[0]);
        }
        if (name.equals("hashCode")) {
            return System.identityHashCode(target);
        }
        if (parent == null && name.equals("close") && method.getParameterCount() == 0) {
            owner.close();
            return null;
        }
        if (owner.isCut()) {
            return afterCut(name);
        }
        if (handsOutDriverObject(method)) {
            owner.noteDriverObject();
        }
        if (arguments != null && arguments.length == 1 && asksForTarget(name, arguments[0])) {
            return name.equals("unwrap") ? target : true;
        }
        Object result = mayWait(method)
                ? owner.call(target, name, () -> Optional.ofNullable(call(method, arguments)))
                        .orElse(null)
                : call(method, arguments);
        return result == null ? null : wrap(self, method.getReturnType(), result);
    }

    /** Whether the result lets its caller wait for the server without a proxy, as {@code getCopyAPI()} of the Postgres driver does. */
    private boolean handsOutDriverObject(Method method) {
        Class<?> type = method.getReturnType();
        return method.getName().equals("unwrap")
                || (parent == null
                        && (type == Connection.class || !type.getPackageName().startsWith("java.")));
    }

    /** Compares the targets, because each call of {@code getResultSet()} makes a new proxy of the same result set. */
    private boolean standsForTheSame(@Nullable Object other) {
        return other != null
                && Proxy.isProxyClass(other.getClass())
                && Proxy.getInvocationHandler(other) instanceof JdbcProxy handler
                && handler.owner == owner
                && handler.target == target;
    }

    /**
     * Whether the call unwraps to a class of the target. A proxy can't extend that class, and HikariCP's wrappers do not unwrap to
     * themselves.
     */
    private boolean asksForTarget(String method, @Nullable Object argument) {
        return argument instanceof Class<?> type
                && (method.equals("unwrap") || method.equals("isWrapperFor"))
                && !type.isInterface()
                && type.isInstance(target);
    }

    /** Answers without the driver, because an abandoned call may still hold the driver's locks. */
    private @Nullable Object afterCut(String method) throws SQLException {
        return switch (method) {
            case "close", "cancel", "abort" -> null;
            case "isClosed" -> true;
            case "isValid" -> false;
            case "toString" -> "aborted " + target.getClass().getName();
            default -> throw owner.ended(null);
        };
    }

    private boolean mayWait(Method method) throws SQLException {
        String name = method.getName();
        if (target instanceof ResultSet rows) {
            return name.equals("next") ? fetches(rows) : !name.startsWith("get") && !LOCAL.contains(name);
        }
        Class<?> declaring = method.getDeclaringClass();
        if (declaring == PreparedStatement.class || declaring == CallableStatement.class) {
            return name.startsWith("execute") || name.endsWith("MetaData");
        }
        return !LOCAL.contains(name);
    }

    /** Whether the next row needs the server. A driver without a fetch size has read all rows already. */
    private boolean fetches(ResultSet rows) throws SQLException {
        boolean usedUp = rowsAtHand == 0;
        if (rowsAtHand <= 0) {
            int size = rows.getFetchSize();
            rowsAtHand = size > 0 ? size : Long.MAX_VALUE;
        }
        rowsAtHand--;
        return usedUp;
    }

    private @Nullable Object call(Method method, @Nullable Object @Nullable [] arguments) throws SQLException {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw DetachedCall.unchecked(e.getCause() == null ? e : e.getCause());
        } catch (IllegalAccessException e) {
            throw new SQLException(e);
        }
    }

    private Object wrap(Object self, Class<?> type, Object result) {
        if (type == Connection.class) {
            // A pool's connection may return the one that it wraps. Callers repeat that until they reach the driver.
            return parent == null && result != target ? result : owner.proxy();
        }
        if (!type.isInterface() || !WRAPPED.contains(type)) {
            return result;
        }
        if (type == Statement.class && parent instanceof Statement) {
            return parent;
        }
        return new JdbcProxy(owner, result, self).as(type);
    }
}
