package dev.highlander.jdbc.internal.fence;

import static java.util.stream.Collectors.joining;

import dev.highlander.internal.singleton.TermFence.Marks;
import dev.highlander.jdbc.internal.connection.Getters;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.fence.TransactionState.Statements;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * On MySQL and MariaDB, a mark is a named lock. These are exclusive, and are the same in all databases of a server, so each name has the
 * database and the session in it.
 *
 * <p>A query can't read two of them at one instant, so a term's mark that comes and goes could be missed, and the term would end its own
 * session. Therefore a session has the mark of its node instead, and keeps that.
 */
final class MySqlMarks extends SessionMarks {
    private static final int NO_SUCH_SESSION = 1094;
    private static final int NOT_PERMITTED = 1095;

    /** Old versions of Connector/J would refuse {@code do} on a read-only connection. */
    private static final String SELECT = "select ";

    private final KnownDriver kind;
    private volatile int database;

    MySqlMarks(KnownDriver kind, Connection driver) {
        super(kind, driver);
        this.kind = kind;
    }

    /** A proxy that invents the numbers of sessions may share them among clients, and may take a {@code KILL} for one of its own. */
    @Override
    void probe(Connection driver) throws SQLException {
        Object number = Getters.LENIENT.value(driver, kind == KnownDriver.MARIADB ? "getThreadId" : "getId");
        boolean hasOwnNumber = query(driver, "select connection_id(), database()", row -> {
                    database = Objects.hashCode(row.getString(2));
                    return Long.valueOf(row.getLong(1)).equals(number);
                })
                .contains(true);
        if (hasOwnNumber && allowsSeveralLocks(driver.getMetaData())) {
            execute(driver, SELECT + lock(link));
            isOwn = true;
            mayEndOwn = true;
        }
        support = isOwn ? Support.FULL : Support.MISSING;
    }

    /** Before MySQL 5.7, a second lock releases the first, which may be the application's. */
    private static boolean allowsSeveralLocks(DatabaseMetaData server) throws SQLException {
        return server.getDatabaseMajorVersion() > 5
                || server.getDatabaseMinorVersion() >= 7
                || server.getDatabaseProductVersion().contains("MariaDB");
    }

    @Override
    boolean lacksLocks(Connection driver, SQLException refusal) {
        return true;
    }

    /** The fence's statements neither begin a transaction nor disturb one, so none counts. */
    @Override
    TransactionState stateOf(Connection driver) {
        return TransactionState.IDLE;
    }

    /** Connector/J would ask the server. */
    @Override
    boolean isKnownToBeReadOnly(Connection driver) throws SQLException {
        return kind == KnownDriver.MARIADB && driver.isReadOnly();
    }

    @Override
    void change(Connection driver, @Nullable Marks from, @Nullable Marks to) throws SQLException {
        List<String> calls = new ArrayList<>();
        if (from != null) {
            calls.add("release_lock(" + name(from.ofWork().orElseThrow(), "connection_id()") + ")");
        }
        if (to != null) {
            // These two stay. They are taken again because the driver may have changed to another session.
            calls.add(lock(link));
            calls.add(lock(to.ofNode()));
            calls.add(lock(to.ofWork().orElseThrow()));
        }
        execute(driver, SELECT + String.join(", ", calls));
    }

    private String lock(long mark) {
        return "get_lock(" + name(mark, "connection_id()") + ", 0)";
    }

    private String has(long mark) {
        return "(is_used_lock(" + name(mark, "id") + ") is not null)";
    }

    private String name(long mark, String session) {
        return "concat('highlander " + Long.toHexString(mark ^ database) + " ', " + session + ")";
    }

    /** The {@code case} keeps the server from reading the node's mark first. */
    @Override
    List<Leftover> list(Connection driver, @Nullable Marks marks, long termAgeMillis, List<Long> links)
            throws SQLException {
        String isAbandoned = links.stream().map(each -> " or " + has(each)).collect(joining("", "(false", ")"));
        String isOfOtherNode = marks == null || marks.ofWork().isEmpty()
                ? "false"
                : "case when " + has(marks.ofWork().getAsLong()) + " then not " + has(marks.ofNode()) + " end";
        return query(
                driver,
                "select id, " + isAbandoned + " from information_schema.processlist where id <> connection_id() and ("
                        + isAbandoned + " or " + isOfOtherNode + ")",
                row -> new Leftover(row.getLong(1), "", row.getBoolean(2), false));
    }

    @Override
    Ending end(Connection driver, Leftover leftover) throws SQLException {
        try {
            execute(driver, "kill " + leftover.id());
            return Ending.SIGNALLED;
        } catch (SQLException e) {
            return switch (e.getErrorCode()) {
                case NO_SUCH_SESSION -> Ending.NEEDLESS;
                case NOT_PERMITTED -> Ending.FORBIDDEN;
                default -> throw e;
            };
        }
    }

    @Override
    void aside(Connection driver, Statements statements) throws SQLException {
        statements.execute();
    }
}
