package dev.highlander.jdbc.internal.fence;

import static java.util.stream.Collectors.joining;

import dev.highlander.internal.singleton.TermFence.Marks;
import dev.highlander.jdbc.internal.connection.Getters;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.fence.TransactionState.Statements;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * On MySQL and MariaDB, a mark is a named lock. These are exclusive, and are the same in all databases of a server, so each name has the
 * database and the session in it.
 *
 * <p>A session with any named lock gets error 1213 where the server would repeat its statement after a deadlock with a change of tables. So
 * all marks, the link included, come and go together.
 */
final class MySqlMarks extends SessionMarks {
    private static final int NO_SUCH_SESSION = 1094;
    private static final int NOT_PERMITTED = 1095;

    private static final String CERTAIN = "true";
    private static final String UNCERTAIN = "false";

    private final KnownDriver kind;
    private volatile int database;

    /** With replicas in its URL, MariaDB's driver has a second session, which it uses while the connection is read-only. */
    private volatile boolean hasReplicaSession;

    /** The session that has last got the marks. */
    private volatile long markedNumber = -1;

    private volatile boolean isUnmarking;
    private volatile long unmarkedNanos = System.nanoTime();

    MySqlMarks(KnownDriver kind, Connection driver) {
        super(kind, driver);
        this.kind = kind;
    }

    /** A proxy that invents the numbers of sessions may share them among clients, and may take a {@code KILL} for one of its own. */
    @Override
    void probe(Connection driver) throws SQLException {
        long number = numberOf(driver);
        boolean hasOwnNumber = query(driver, "select connection_id(), database()", row -> {
                    database = Objects.hashCode(row.getString(2));
                    return row.getLong(1) == number;
                })
                .contains(true);
        DatabaseMetaData server = driver.getMetaData();
        hasReplicaSession = String.valueOf(server.getURL()).matches("(?is)jdbc:\\w+:replication:.*");
        if (hasOwnNumber && allowsSeveralLocks(server)) {
            evaluate(driver, List.of(lock(link), unlock(link)));
            isOwn = true;
            mayEndOwn = true;
        }
        support = isOwn ? Support.FULL : Support.MISSING;
    }

    private long numberOf(Connection driver) {
        String getter = kind == KnownDriver.MARIADB ? "getThreadId" : "getId";
        return Getters.LENIENT.value(driver, getter) instanceof Long number ? number : -1;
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

    /** Without the key's mark, the session still needs its link. */
    @Override
    boolean canUse(Connection driver, Marks marks) throws SQLException {
        return !isOnReplica(driver);
    }

    private boolean isOnReplica(Connection driver) throws SQLException {
        return hasReplicaSession && driver.isReadOnly();
    }

    @Override
    boolean hasLink() {
        return isMarked();
    }

    /** The node's mark comes before the key's and goes after it, because a session with only the key's mark looks like another node's. */
    @Override
    void change(Connection driver, @Nullable Marks from, @Nullable Marks to) throws SQLException {
        if (from != null) {
            remove(driver, from);
        }
        if (to != null) {
            markedNumber = numberOf(driver);
            evaluate(driver, inOrder(to).stream().map(this::lock).toList());
        }
    }

    private List<Long> inOrder(Marks marks) {
        return marks.ofWork().isEmpty()
                ? List.of(link)
                : List.of(link, marks.ofNode(), marks.ofWork().getAsLong());
    }

    private void remove(Connection driver, Marks marks) throws SQLException {
        boolean isOnReplica = isOnReplica(driver);
        isUnmarking = true;
        try {
            if (isOnReplica) {
                driver.setReadOnly(false);
            }
            evaluate(
                    driver, inOrder(marks).reversed().stream().map(this::unlock).toList());
            if (isOnReplica) {
                driver.setReadOnly(true);
            }
        } finally {
            unmarkedNanos = System.nanoTime();
            isUnmarking = false;
        }
    }

    /** A {@code select} or a {@code do} would change {@code found_rows()}. The variable ends as null, like one that was never set. */
    private static void evaluate(Connection driver, List<String> calls) throws SQLException {
        execute(driver, "set @highlander = " + String.join(" + ", calls) + ", @highlander = null");
    }

    private String lock(long mark) {
        return "get_lock(" + name(mark, "connection_id()") + ", 0)";
    }

    private String unlock(long mark) {
        return "release_lock(" + name(mark, "connection_id()") + ")";
    }

    private String has(long mark) {
        return "(is_used_lock(" + name(mark, "id") + ") is not null)";
    }

    private String name(long mark, String session) {
        return "concat('highlander " + Long.toHexString(mark ^ database) + " ', " + session + ")";
    }

    /**
     * A query can't read two locks at one instant. The {@code case} makes it read the key's mark first, so it mistakes a session of this node
     * for another node's only if that session loses its marks in between.
     */
    @Override
    List<Leftover> list(Connection driver, @Nullable Marks marks, long termAgeMillis, List<Long> links)
            throws SQLException {
        String isAbandoned = links.stream().map(each -> " or " + has(each)).collect(joining("", "(false", ")"));
        String isOfOtherNode = marks == null || marks.ofWork().isEmpty()
                ? "false"
                : "case when " + has(marks.ofWork().getAsLong()) + " then not " + has(marks.ofNode()) + " end";
        long beganNanos = System.nanoTime();
        return query(
                driver,
                "select id, " + isAbandoned + " from information_schema.processlist where id <> connection_id() and ("
                        + isAbandoned + " or " + isOfOtherNode + ")",
                row -> {
                    boolean isCertain = row.getBoolean(2) || !wasUnmarkedSince(beganNanos, row.getLong(1));
                    return new Leftover(row.getLong(1), isCertain ? CERTAIN : UNCERTAIN, row.getBoolean(2), false);
                });
    }

    /** The number may also be that of a session on another server, so the next list decides. */
    private static boolean wasUnmarkedSince(long nanos, long number) {
        return all().stream()
                .anyMatch(each -> each instanceof MySqlMarks own
                        && own.markedNumber == number
                        && (own.isUnmarking || own.unmarkedNanos - nanos >= 0));
    }

    @Override
    Ending end(Connection driver, Leftover leftover) throws SQLException {
        if (leftover.condition().equals(UNCERTAIN)) {
            return Ending.NEEDLESS;
        }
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
