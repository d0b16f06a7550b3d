package dev.highlander.jdbc.internal.loan;

import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.fence.Fence;
import java.lang.reflect.Method;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The facts that {@link JdbcProxy} needs about a method. The methods of JDBC are classified once. */
final class JdbcMethod {
    private static final Set<Class<?>> WRAPPED = Set.of(
            Statement.class, PreparedStatement.class, CallableStatement.class, ResultSet.class, DatabaseMetaData.class);

    private static final Set<String> DIRECT = Set.of("isClosed", "toString", "wasNull", "findColumn");

    /** Replaced at each change, because it is read for each column of each row. A proxy's class always passes the same objects. */
    private static volatile IdentityHashMap<Method, JdbcMethod> classified = new IdentityHashMap<>();

    enum Kind {
        EQUALS,
        HASH_CODE,
        UNWRAP,
        CLOSE_CONNECTION,
        /** Goes straight to the driver, because it is made millions of times and rarely needs the server. */
        DIRECT,
        ADD_BATCH,
        NEXT_ROW,
        /** May wait for the server. */
        CALL
    }

    final String name;
    final Kind kind;
    final @Nullable ColumnGetter getter;
    final Set<KnownDriver> localIn = EnumSet.noneOf(KnownDriver.class);
    final boolean usesStatementCache;

    /** Whether a driver may open another connection for the method. */
    final boolean hasOwnSocket;

    final boolean executes;
    final boolean endsBatch;

    /** Whether the Postgres driver cancels a running statement in this method. */
    final boolean cancels;

    /** Whether the result needs a proxy, or is a connection. */
    final boolean returnsJdbcObject;

    /** Whether the result is of a driver's own type, as that of {@code getCopyAPI()} is, or is a connection. */
    final boolean returnsDriverObject;

    private JdbcMethod(Method method) {
        Class<?> declaring = method.getDeclaringClass();
        Class<?> result = method.getReturnType();
        boolean isStandard = declaring.getPackageName().equals("java.sql");
        name = method.getName();
        kind = kindOf(method);
        getter = ColumnGetter.of(method);
        boolean closes = name.equals("close");
        for (KnownDriver driver : KnownDriver.values()) {
            if (isStandard && kind == Kind.CALL && (closes || declaring != ResultSet.class) && driver.isLocal(name)) {
                localIn.add(driver);
            }
        }
        usesStatementCache = closes || name.startsWith("prepare");
        hasOwnSocket = name.startsWith("cancel") || name.equals("abort");
        executes = Statement.class.isAssignableFrom(declaring) && name.startsWith("execute");
        endsBatch = kind == Kind.CALL && name.endsWith("Batch");
        cancels = closes || name.equals("cancel");
        returnsJdbcObject = result == Connection.class || WRAPPED.contains(result);
        returnsDriverObject =
                result == Connection.class || !result.getPackageName().startsWith("java.");
    }

    /** {@code subject} is the call's first argument. */
    Fence.Call forFence(@Nullable Object subject) {
        if (executes) {
            return endsBatch ? Fence.Call.BATCH : Fence.Call.STATEMENT;
        }
        return switch (name) {
            // The driver makes the statement for a row of a result set.
            case "insertRow", "updateRow", "deleteRow" -> Fence.Call.STATEMENT;
            case "setSavepoint" -> Fence.Call.SAVEPOINT;
            case "commit" -> Fence.Call.COMMIT;
            case "setAutoCommit" -> Boolean.TRUE.equals(subject) ? Fence.Call.COMMIT : Fence.Call.OTHER;
            case "rollback" -> subject == null ? Fence.Call.ROLLBACK : Fence.Call.ROLLBACK_TO_SAVEPOINT;
            default -> Fence.Call.OTHER;
        };
    }

    static JdbcMethod of(Method method) {
        JdbcMethod known = classified.get(method);
        return known != null ? known : classify(method);
    }

    /** Keeps no method of a driver, because that would keep an undeployed application in memory. */
    private static JdbcMethod classify(Method method) {
        JdbcMethod made = new JdbcMethod(method);
        if (method.getDeclaringClass().getName().startsWith("java.")) {
            IdentityHashMap<Method, JdbcMethod> more = new IdentityHashMap<>(classified);
            more.put(method, made);
            classified = more; // if a race loses an entry, that method is classified again
        }
        return made;
    }

    private static Kind kindOf(Method method) {
        return switch (method.getName()) {
            case "equals" -> Kind.EQUALS;
            case "hashCode" -> Kind.HASH_CODE;
            case "unwrap", "isWrapperFor" -> Kind.UNWRAP;
            case "addBatch" -> Kind.ADD_BATCH;
            case "next" -> method.getDeclaringClass() == ResultSet.class ? Kind.NEXT_ROW : Kind.CALL;
            case "close" -> method.getDeclaringClass() == Connection.class ? Kind.CLOSE_CONNECTION : Kind.CALL;
            default -> DIRECT.contains(method.getName()) ? Kind.DIRECT : kindByInterface(method);
        };
    }

    private static Kind kindByInterface(Method method) {
        String name = method.getName();
        Class<?> declaring = method.getDeclaringClass();
        if (ResultSet.class.isAssignableFrom(declaring)) {
            return name.startsWith("get") ? Kind.DIRECT : Kind.CALL;
        }
        boolean isOfParameters = declaring == PreparedStatement.class || declaring == CallableStatement.class;
        if (!isOfParameters || name.startsWith("execute") || name.endsWith("MetaData")) {
            return Kind.CALL;
        }
        return Kind.DIRECT;
    }
}
