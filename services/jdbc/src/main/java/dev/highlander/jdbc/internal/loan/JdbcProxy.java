package dev.highlander.jdbc.internal.loan;

import dev.highlander.internal.thread.Interrupts;
import dev.highlander.jdbc.internal.fence.Fence;
import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A proxy for a {@link TiedConnection}, or for one of its statements, result sets or metadata. Calls that may wait for the server go
 * through that connection. Calls for a single row or parameter go straight to the driver, because there are millions of them.
 */
final class JdbcProxy implements InvocationHandler {
    private static final Object[] NO_ARGUMENTS = {};
    private static final int MAX_BATCH_CHARACTERS = 4_096;

    private final TiedConnection owner;
    private final Object target;

    /** The target, if it is a result set. */
    private final @Nullable ResultSet rows;

    /** The proxy that returned this one. */
    private final @Nullable Object parent;

    /** Whether the driver has got a value that it will read from the application, which no abort ends. */
    private boolean hasStream;

    /** The text of a prepared statement, or else the first texts of a batch. */
    private @Nullable String sql;

    /** How many rows of a result set the driver has in memory; negative before the first row. */
    private long rowsAtHand = -1;

    private JdbcProxy(TiedConnection owner, Object target, @Nullable Object parent, @Nullable String sql) {
        this.owner = owner;
        this.target = target;
        this.rows = target instanceof ResultSet result ? result : null;
        this.parent = parent;
        this.sql = sql;
    }

    static Connection of(TiedConnection owner, Connection target) {
        return (Connection) Proxies.of(target, Connection.class, new JdbcProxy(owner, target, null, null));
    }

    /** Returns the owner of {@code connection}, if the connection is such a proxy and is still tied to a term. */
    static @Nullable TiedConnection owner(Connection connection) {
        JdbcProxy handler = handlerOf(connection);
        return handler != null && handler.owner.isTied() ? handler.owner : null;
    }

    private static @Nullable JdbcProxy handlerOf(@Nullable Object any) {
        return any instanceof Proxy && Proxy.getInvocationHandler(any) instanceof JdbcProxy handler ? handler : null;
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
            throws SQLException {
        // Even a getter can need the server, as for the name of a type.
        if (!Thread.currentThread().isInterrupted() || !owner.route.endsBySocket() || !Interrupts.holdBack()) {
            return dispatch(self, method, arguments);
        }
        try {
            return dispatch(self, method, arguments);
        } finally {
            Interrupts.letThrough(Thread.currentThread());
        }
    }

    private @Nullable Object dispatch(Object self, Method method, @Nullable Object @Nullable [] arguments)
            throws SQLException {
        JdbcMethod known = JdbcMethod.of(method);
        if (rows != null && !owner.isCut()) { // the short way for each row and column
            if (known.getter != null && arguments != null && arguments[0] instanceof Integer column) {
                return known.getter.read(rows, column);
            }
            if (known.kind == JdbcMethod.Kind.NEXT_ROW && !fetches(rows)) {
                return rows.next();
            }
        }
        try {
            return answer(self, method, known, arguments == null ? NO_ARGUMENTS : arguments);
        } catch (SQLException e) {
            // This method declares only a subclass, so its caller would get an UndeclaredThrowableException.
            throw method.getName().equals("setClientInfo") && !(e instanceof SQLClientInfoException)
                    ? new SQLClientInfoException(e.getMessage(), e.getSQLState(), Map.of(), e)
                    : e;
        }
    }

    private @Nullable Object answer(Object self, Method method, JdbcMethod known, @Nullable Object[] arguments)
            throws SQLException {
        return switch (known.kind) {
            case EQUALS -> standsForTheSame(arguments[0]);
            case HASH_CODE -> System.identityHashCode(target);
            case CLOSE_CONNECTION -> {
                owner.close(known);
                yield null;
            }
            default -> {
                if (known.kind == JdbcMethod.Kind.CALL
                        && owner.cutIfOvertaken()
                        && known.name.equals("rollback")
                        && arguments.length == 0) {
                    yield null; // the abort rolls back
                }
                if (owner.isCut()) {
                    yield afterCut(known.name);
                }
                Object result = passOn(method, known, arguments);
                yield result != null && known.returnsJdbcObject
                        ? wrap(self, method.getReturnType(), result, arguments)
                        : result;
            }
        };
    }

    private @Nullable Object passOn(Method method, JdbcMethod known, @Nullable Object[] arguments) throws SQLException {
        hasStream |= arguments.length > 1 && isStream(arguments[1]);
        switch (known.kind) {
            case CALL, NEXT_ROW -> {
                return callThroughOwner(method, known, arguments);
            }
            case UNWRAP -> {
                return unwrap(method, arguments);
            }
            case ADD_BATCH -> addBatch(textIn(arguments));
            default -> {}
        }
        return call(method, arguments);
    }

    private @Nullable Object callThroughOwner(Method method, JdbcMethod known, @Nullable Object[] arguments)
            throws SQLException {
        if (parent == null && known.returnsDriverObject) {
            owner.noteDriverObject();
        }
        Object result;
        if (owner.answersAtOnce(known)) {
            owner.finishFenceIfUntied();
            result = call(method, arguments);
        } else {
            Object subject = arguments.length > 0 ? arguments[0] : sql;
            result = owner.call(target, known, subject, hasStream, () -> Optional.ofNullable(call(method, arguments)))
                    .orElse(null);
        }
        if (known.endsBatch) {
            sql = target instanceof PreparedStatement ? sql : null;
        }
        return result;
    }

    private void addBatch(@Nullable String text) {
        if (text != null && (sql == null || sql.length() < MAX_BATCH_CHARACTERS)) {
            sql = sql == null ? text : sql + "\n;" + text;
        }
    }

    private static boolean isStream(@Nullable Object value) {
        return value instanceof InputStream
                || value instanceof Reader
                || value instanceof Blob
                || value instanceof Clob;
    }

    private static @Nullable String textIn(@Nullable Object[] arguments) {
        return arguments.length > 0 && arguments[0] instanceof String text ? text : null;
    }

    /** Answers {@code unwrap} and {@code isWrapperFor}. */
    private @Nullable Object unwrap(Method method, @Nullable Object[] arguments) throws SQLException {
        boolean handsOut = method.getName().equals("unwrap");
        if (handsOut) {
            owner.noteDriverObject();
        }
        if (arguments.length == 1 && arguments[0] instanceof Class<?> type) {
            if (type == Fence.class && owner.isFenced()) {
                return true;
            }
            // A proxy can't extend a class of the target, and HikariCP's wrappers do not unwrap to themselves.
            if (!type.isInterface() && type.isInstance(target)) {
                return handsOut ? target : true;
            }
        }
        return call(method, arguments);
    }

    /** Compares the targets, because each call of {@code getResultSet()} makes a new proxy of the same result set. */
    @SuppressWarnings("ReferenceEquality")
    private boolean standsForTheSame(@Nullable Object other) {
        JdbcProxy handler = handlerOf(other);
        if (handler != null) {
            return handler.owner == owner && handler.target == target;
        }
        // Spring closes the connection that a statement names, unless it equals that of the transaction.
        return !owner.wrapsStatements() && target.equals(other);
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

    /** Whether the next row needs the server. A driver without a fetch size has read all rows already. */
    private boolean fetches(ResultSet rows) {
        boolean usedUp = rowsAtHand == 0;
        if (rowsAtHand <= 0) {
            int size = OwnQuestion.ask(rows, ResultSet.class, ResultSet::getFetchSize);
            rowsAtHand = size > 0 ? size : Long.MAX_VALUE;
        }
        rowsAtHand--;
        return usedUp;
    }

    private @Nullable Object call(Method method, @Nullable Object[] arguments) throws SQLException {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw DetachedCall.unchecked(e.getCause() == null ? e : e.getCause());
        } catch (IllegalAccessException e) {
            throw new SQLException(e);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private Object wrap(Object self, Class<?> type, Object result, @Nullable Object[] arguments) {
        if (type == Connection.class) {
            // A pool's connection may return the one that it wraps. Callers repeat that until they reach the driver.
            return parent == null && result != target ? result : owner.proxy();
        }
        if (!owner.wrapsStatements()) {
            return result;
        }
        if (type == Statement.class && parent instanceof Statement) {
            return parent;
        }
        return Proxies.of(result, type, new JdbcProxy(owner, result, self, parent == null ? textIn(arguments) : null));
    }
}
