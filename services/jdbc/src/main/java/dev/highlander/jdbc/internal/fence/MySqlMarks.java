package dev.highlander.jdbc.internal.fence;

import static java.util.stream.Collectors.joining;

import dev.highlander.internal.singleton.TermFence;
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

    /** MySQL Router greets its clients with this number. It passes a {@code KILL} on, and does not share a session with a named lock. */
    private static final long NUMBER_OF_ROUTER = 0;

    /** The statements that set and remove {@code marks}. */
    private record Marking(Marks marks, String set, String remove) {}

    private volatile int database;

    /** Kept because each write sends both statements, and building them anew would be a large part of its cost in this process. */
    private volatile @Nullable Marking latest;

    /** With replicas in its URL, MariaDB's driver has a second session, which it uses while the connection is read-only. */
    private volatile boolean hasReplicaSession;

    /** The number of the session that gets the marks. */
    private volatile long number = -1;

    private volatile boolean isUnmarking;
    private volatile long unmarkedNanos = System.nanoTime();

    MySqlMarks(KnownDriver kind, Connection driver) {
        super(kind, driver);
    }

    /** A proxy that invents the numbers of sessions may share them among clients, and may take a {@code KILL} for one of its own. */
    @Override
    boolean mayOutlastLoan() {
        return false;
    }

    @Override
    boolean hasTransactionMarks() {
        return false;
    }

    @Override
    boolean endsSingleStatements() {
        return false;
    }

    @Override
    void probe(Connection driver) throws SQLException {
        long greeting = greetingOf(driver);
        boolean hasOwnNumber = query(driver, "select connection_id(), database()", row -> {
                    database = Objects.hashCode(row.getString(2));
                    number = row.getLong(1);
                    return greeting == number || greeting == NUMBER_OF_ROUTER;
                })
                .contains(true);
        DatabaseMetaData server = driver.getMetaData();
        hasReplicaSession = String.valueOf(server.getURL()).matches("(?is)jdbc:\\w+:replication:.*");
        if (hasOwnNumber && allowsSeveralLocks(server)) {
            execute(driver, evaluating(List.of(lock(link), unlock(link))));
            isOwn = true;
            mayEndOwn = true;
        }
        whyUnfenced = hasOwnNumber ? Unfenced.Cause.OLD_MYSQL : Unfenced.Cause.PROXY;
        support = isOwn ? Support.FULL : Support.MISSING;
    }

    private long greetingOf(Connection driver) {
        String getter = kind == KnownDriver.MARIADB ? "getThreadId" : "getId";
        return Getters.LENIENT.value(driver, getter) instanceof Long known ? known : -1;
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
            if (hasReplicaSession) {
                number = greetingOf(driver); // the probe may have reached the replica
            }
            execute(driver, markingOf(to).set);
        }
    }

    private Marking markingOf(Marks marks) {
        Marking known = latest;
        if (known == null || !known.marks.equals(marks)) {
            List<Long> inOrder = marks.ofWork().isEmpty()
                    ? List.of(link)
                    : List.of(link, marks.ofNode(), marks.ofWork().getAsLong());
            known = new Marking(
                    marks,
                    evaluating(inOrder.stream().map(this::lock).toList()),
                    evaluating(inOrder.reversed().stream().map(this::unlock).toList()));
            latest = known;
        }
        return known;
    }

    private void remove(Connection driver, Marks marks) throws SQLException {
        boolean isOnReplica = isOnReplica(driver);
        isUnmarking = true;
        try {
            if (isOnReplica) {
                driver.setReadOnly(false);
            }
            execute(driver, markingOf(marks).remove);
            if (isOnReplica) {
                driver.setReadOnly(true);
            }
        } finally {
            unmarkedNanos = System.nanoTime();
            isUnmarking = false;
        }
    }

    /** A {@code select} or a {@code do} would change {@code found_rows()}. The variable ends as null, like one that was never set. */
    private static String evaluating(List<String> calls) {
        return "set @highlander = " + String.join(" + ", calls) + ", @highlander = null";
    }

    private String lock(long mark) {
        return "get_lock(" + name(mark, "connection_id()") + ", 0)";
    }

    private String unlock(long mark) {
        return "release_lock(" + name(mark, "connection_id()") + ")";
    }

    private String has(long mark, String session) {
        return "(is_used_lock(" + name(mark, session) + ") is not null)";
    }

    private String hasAny(List<Long> marks, String session) {
        return marks.stream().map(each -> " or " + has(each, session)).collect(joining("", "(false", ")"));
    }

    private String name(long mark, String session) {
        return "concat('highlander " + Long.toHexString(mark ^ database) + " ', " + session + ")";
    }

    @Override
    List<Leftover> list(Connection driver, @Nullable Marks marks, TermFence term, List<Long> links)
            throws SQLException {
        long beganNanos = System.nanoTime();
        return query(
                driver,
                "select id, " + hasAny(links, "id")
                        + " from information_schema.processlist where id <> connection_id() and "
                        + isLeft(marks, links, "id"),
                row -> {
                    long id = row.getLong(1);
                    boolean isAbandoned = row.getBoolean(2);
                    boolean mayBeOwn = !isAbandoned && wasUnmarkedSince(beganNanos, id);
                    return new Leftover(
                            id,
                            mayBeOwn ? "false" : isLeft(marks, links, Long.toString(id)),
                            isAbandoned,
                            false,
                            false);
                });
    }

    /**
     * A query can't read two locks at one instant. The {@code case} makes it read the key's mark first, so it mistakes a session of this node
     * for another node's only if that session loses its marks in between.
     */
    private String isLeft(@Nullable Marks marks, List<Long> links, String session) {
        String isOfOtherNode = marks == null
                ? "false"
                : "case when " + hasAny(marks.ofAnyWork(), session) + " then not " + has(marks.ofNode(), session)
                        + " end";
        return "(" + hasAny(links, session) + " or " + isOfOtherNode + ")";
    }

    /** The number may also be that of a session on another server, so the next list decides. */
    private static boolean wasUnmarkedSince(long nanos, long id) {
        return all().stream()
                .anyMatch(each -> each instanceof MySqlMarks own
                        && own.number == id
                        && (own.isUnmarking || own.unmarkedNanos - nanos >= 0));
    }

    /** The server tests the marks again, because the driver may have gone on to another server, where the number is a stranger's. */
    @Override
    Ending end(Connection driver, Leftover leftover) throws SQLException {
        try {
            execute(driver, "kill if(" + leftover.condition() + ", " + leftover.id() + ", 0)");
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
