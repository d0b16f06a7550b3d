package dev.highlander.postgres.internal.session;

import dev.highlander.internal.database.PgQueryMode;
import dev.highlander.internal.database.PostgresPrimary;
import dev.highlander.postgres.internal.protocol.LockId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.core.TransactionState;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.jdbc.PreferQueryMode;
import org.postgresql.util.PGobject;

/** Executes single statements. Parameters come in their order, as {@link #set} takes them. */
public final class Query {
    /** A lock is three parameters of a statement. */
    private static final List<Function<LockId, Integer>> LOCK = List.of(LockId::classId, LockId::objId, LockId::subId);

    /** How long a program that is not a node, such as {@code highlander history}, waits for a lock. Its reply timeout is 10 s. */
    public static final long VISITOR_LOCK_MILLIS = 4000;

    /** Separates statements, and keeps Pgpool-II from sending the next one to a replica. */
    private static final String THEN = ";" + PostgresPrimary.ROUTE;

    private static final String LIMIT = PostgresPrimary.ROUTE + "select pg_catalog.set_config('lock_timeout', '";

    /** The servers that may answer a query. */
    public enum Source {
        /** For a query on which a lock or a tick relies. */
        PRIMARY,
        /** For hints, and for programs that only show. */
        ANY;

        /** Like {@link Query#within}. The query fails if another server answers. */
        public String within(long lockMillis, String query) {
            return Query.within(lockMillis, this == PRIMARY ? query + PostgresPrimary.OR_FAIL : query);
        }
    }

    private Query() {}

    /**
     * Makes the driver send {@code a; b} as one transaction, on which all limits rest. With {@code preferQueryMode=simple} or {@code
     * prepareThreshold=-1}, it would commit in between. Nothing is restored, because no session goes back to the application.
     */
    static void keepTogether(Connection connection) throws SQLException {
        connection.setAutoCommit(true);
        PgConnection driver = driverOf(connection);
        if (driver.getPreferQueryMode() != PreferQueryMode.EXTENDED
                && !PgQueryMode.extended(driver).isSwitched()) {
            throw new SQLException(
                    "This Postgres driver can't be switched to preferQueryMode=extended, which the locks need."
                            + " Give them a URL or a data source without that setting.");
        }
        driver.setForceBinary(false);
        if (driver.getPrepareThreshold() < 0) {
            driver.setPrepareThreshold(1);
        }
    }

    /** Whether the server's latest reply says that a transaction is open or has failed. */
    static boolean isInTransaction(Connection connection) throws SQLException {
        return driverOf(connection).getTransactionState() != TransactionState.IDLE;
    }

    /**
     * Aborts the driver first, because Agroal 3.0 passes no abort on, and never takes an aborted handle back. It calls the driver's
     * executor, because before 42.7.6 the driver's {@code abort} asks for a permission that Java always denies.
     */
    static void abort(Connection connection) throws SQLException {
        if (!connection.isClosed() && connection.isWrapperFor(PGConnection.class)) {
            driverOf(connection).getQueryExecutor().abort();
        }
        if (!connection.isClosed()) {
            connection.abort(Runnable::run);
        }
    }

    /** Some wrappers unwrap only to an interface. */
    static PgConnection driverOf(Connection connection) throws SQLException {
        return connection.unwrap(PGConnection.class) instanceof PgConnection own
                ? own
                : connection.unwrap(PgConnection.class);
    }

    /**
     * Makes the server cancel {@code sql} after waiting {@code lockMillis} for a lock. Otherwise the statement would keep
     * waiting after its client has left. The limit ends with the transaction, so it reaches no other client of a pooler.
     *
     * <p>The statement also fails if row-level security applies, because hidden rows would look like missing ones.
     */
    public static String within(long lockMillis, String sql) {
        return limit(lockMillis) + THEN + sql;
    }

    /**
     * Like {@link #within}, and the commit waits for the disk and the synchronous standbys, whatever the role's settings say.
     */
    public static String durable(long lockMillis, String sql) {
        return limit(lockMillis) + ", pg_catalog.set_config('synchronous_commit', 'on', true),"
                + " pg_catalog.set_config('client_min_messages', 'warning', true)" + THEN + sql;
    }

    /** Like {@link #within}, and the commit waits for neither the disk nor a standby. */
    static String atOnce(long lockMillis, String sql) {
        return limit(lockMillis) + Sql.AT_ONCE + THEN + sql;
    }

    /** Whether {@code sql} begins with the statement that sets its limits, which has a result of its own. */
    static boolean isLimited(String sql) {
        return sql.startsWith(LIMIT);
    }

    private static String limit(long lockMillis) {
        return LIMIT + lockMillis + "', true), pg_catalog.set_config('row_security', 'off', true)";
    }

    /** Executes a {@link #durable} statement that has no rows, and returns how many it has changed. */
    public static int durably(Connection connection, long lockMillis, String sql, @Nullable Object... parameters)
            throws SQLException {
        return update(connection, durable(lockMillis, sql), parameters);
    }

    /** Executes statements as one transaction in one round trip, so that a client that is cut off leaves no lock behind. */
    static void together(Connection connection, long lockMillis, List<String> statements) throws SQLException {
        run(connection, within(lockMillis, String.join(";\n", statements)));
    }

    /** Executes {@code sql} without preparing it, and ignores its result. */
    static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static PreparedStatement execute(PreparedStatement statement, String sql) throws SQLException {
        statement.execute();
        if (isLimited(sql)) {
            Problems.refuseCancelledCommit(statement.getWarnings());
            statement.getMoreResults();
        }
        return statement;
    }

    /** Reads the present row. */
    public interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    public static <T> List<T> all(Connection connection, String sql, List<?> parameters, Reader<T> reader)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql);
                ResultSet row =
                        execute(set(statement, parameters.toArray()), sql).getResultSet()) {
            List<T> all = new ArrayList<>();
            while (row.next()) {
                all.add(reader.read(row));
            }
            return all;
        }
    }

    /** The first column of all rows. */
    public static List<String> texts(Connection connection, String sql, Object... parameters) throws SQLException {
        return all(connection, sql, List.of(parameters), row -> row.getString(1));
    }

    /** The first column of the first row; null if there is none. */
    public static @Nullable String one(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql);
                ResultSet row = set(statement, parameters).executeQuery()) {
            return row.next() ? row.getString(1) : null;
        }
    }

    /**
     * Like {@link #one}, for a statement that may end another session. Pgpool-II takes such an end for a shutdown of the server, and
     * begins a failover, unless it has seen the session's number. It looks only at simple queries, and only for a constant. Newer versions
     * stop looking at the first volatile function, so {@code pg_terminate_backend} must come before all others in {@code sql}.
     */
    public static @Nullable String terminating(Connection connection, String sql, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = set(driverOf(connection).prepareStatement(sql), parameters)) {
            executeSimply(statement);
            ResultSet row = statement.getResultSet();
            return row.next() ? row.getString(1) : null;
        }
    }

    /** Sends each part of {@code statement} as a simple query, with the parameters in its text, if {@link #canSendSimply}. */
    @SuppressWarnings("try")
    static void executeSimply(PreparedStatement statement) throws SQLException {
        try (var _ = PgQueryMode.simple(driverOf(statement.getConnection()))) {
            statement.execute();
        }
    }

    public static boolean canSendSimply(Connection connection) throws SQLException {
        return PgQueryMode.canSendSimply(driverOf(connection));
    }

    /** Executes a statement that has no rows, and returns how many it has changed. */
    public static int update(Connection connection, String sql, @Nullable Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            return execute(set(statement, parameters), sql).getUpdateCount();
        }
    }

    /** Sets all parameters. A {@link LockId} is three of them, and a collection of locks is three arrays. */
    public static PreparedStatement set(PreparedStatement statement, @Nullable Object... parameters)
            throws SQLException {
        int place = 0;
        for (Object each : parameters) {
            if (each instanceof LockId lock) {
                for (Function<LockId, Integer> part : LOCK) {
                    statement.setInt(++place, part.apply(lock));
                }
            } else if (each instanceof Collection<?> locks) {
                for (Function<LockId, Integer> part : LOCK) {
                    statement.setString(++place, array(locks, lock -> part.apply((LockId) lock)));
                }
            } else {
                statement.setObject(++place, each instanceof String text ? typed(text) : each);
            }
        }
        return statement;
    }

    /**
     * Gives a text its type in spite of {@code stringtype=unspecified}. Otherwise the driver has the statement described, learns that its
     * rows may be large, and from then on commits the limits before it sends the statement.
     */
    private static PGobject typed(String text) throws SQLException {
        PGobject value = new PGobject();
        value.setType("varchar");
        value.setValue(text);
        return value;
    }

    /** Formats an array as a literal for the server. */
    public static <T> String array(Collection<T> items, Function<? super T, ? extends Number> form) {
        StringJoiner array = new StringJoiner(",", "{", "}");
        for (T item : items) {
            array.add(form.apply(item).toString());
        }
        return array.toString();
    }
}
