package dev.highlander.jdbc.internal.fence;

import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.singleton.TermFence.Marks;
import dev.highlander.internal.thread.Untraced;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.DriverSocket;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.fence.TransactionState.Statements;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The fence's record of the session behind one connection of a driver, and the SQL of its server. An instance must not keep that
 * connection, which is its weak key, so each method gets it as {@code driver}.
 */
abstract sealed class SessionMarks permits PostgresMarks, MySqlMarks {
    private static final Map<Object, SessionMarks> ALL = Collections.synchronizedMap(new WeakHashMap<>());

    /** A lost connection, a rollback, a lack of resources, a cancel or a timeout, and Connector/J's own refusal of a busy connection. */
    private static final Pattern TEMPORARY_STATE = Pattern.compile("(08|40|53|57|70|S1).*");

    enum Support {
        UNKNOWN,
        FULL,
        /** The server has the locks, but refuses a statement of the fence. */
        REFUSED,
        /** The server has no such locks. */
        MISSING
    }

    /**
     * A session that has to end.
     *
     * @param id 0 for a prepared transaction, which has no session
     * @param condition SQL that stays true for as long as the session does what it did when it was listed.
     * @param isAbandoned whether this process has closed its connection. Otherwise it is that of an earlier term
     * @param isIdle whether it has no work yet, so that it holds no rows and nobody waits for its end
     */
    record Leftover(long id, String condition, boolean isAbandoned, boolean isBehindPgpool, boolean isIdle) {}

    enum Ending {
        SIGNALLED,
        /** The session has ended, or has gone on to other work. */
        NEEDLESS,
        FORBIDDEN,
        BEHIND_OTHER_PGPOOL
    }

    /** The random mark by which this process finds the session once it has closed the connection. */
    final long link = UUID.randomUUID().getLeastSignificantBits();

    final KnownDriver kind;
    final @Nullable DriverSocket socket;
    final AtomicBoolean isAbandoned = new AtomicBoolean();

    /** For each term that has cleared on this connection, the links for which it has looked. */
    final Map<Marks, List<Long>> cleared = Collections.synchronizedMap(new WeakHashMap<>());

    volatile Support support = Support.UNKNOWN;

    /** Set together with a {@link #support} other than full. */
    volatile Unfenced.Cause whyUnfenced = Unfenced.Cause.NO_LOCKS;

    /** Whether the connection keeps one session. A pooler may choose another for each transaction. */
    volatile boolean isOwn;

    /** Whether this login may list and end its own sessions. */
    volatile boolean mayEndOwn;

    /** Whether other work has had to remove the marks since a singleton last borrowed the connection. */
    volatile boolean isContested;

    private volatile @Nullable Marks held;

    SessionMarks(KnownDriver kind, Connection driver) {
        this.kind = kind;
        this.socket = DriverSocket.of(kind, driver);
    }

    /** Null unless {@code driver} is the own connection of a driver for Postgres, MySQL or MariaDB. */
    static @Nullable SessionMarks of(Connection driver) {
        SessionMarks known = ifKnown(driver);
        if (known != null && !known.isReplacedIn(driver)) {
            return known;
        }
        SessionMarks made = KnownDriver.of(driver)
                .map(kind -> switch (kind) {
                    case POSTGRES -> new PostgresMarks(driver);
                    case MYSQL, MYSQL_FAILOVER, MARIADB -> new MySqlMarks(kind, driver);
                    case H2 -> null;
                })
                .orElse(null);
        return made == null
                ? null
                : ALL.merge(DriverSocket.ownerOf(driver), made, (present, _) -> present.equals(known) ? made : present);
    }

    static @Nullable SessionMarks ifKnown(Connection driver) {
        return ALL.get(DriverSocket.ownerOf(driver));
    }

    final boolean isReplacedIn(Connection driver) {
        return socket != null && socket.isReplacedIn(kind, driver);
    }

    static List<SessionMarks> all() {
        synchronized (ALL) {
            return new ArrayList<>(ALL.values());
        }
    }

    /** Whether the link and the marks may stay on the session while the connection is back in its pool. */
    abstract boolean mayOutlastLoan();

    /** Whether the server has marks that end with their transaction. Otherwise a transaction needs the marks of its session. */
    abstract boolean hasTransactionMarks();

    /** Whether the server finishes a single statement in auto-commit mode without its client, so that a reset leaves no rows locked. */
    abstract boolean endsSingleStatements();

    /** Finds out about the session, and on Postgres sets its link. It throws if the server refuses a statement. */
    abstract void probe(Connection driver) throws SQLException;

    /** Whether the {@code refusal} of the probe means that the server has no such locks at all. */
    abstract boolean lacksLocks(Connection driver, SQLException refusal) throws SQLException;

    abstract TransactionState stateOf(Connection driver) throws SQLException;

    /** This sends nothing. */
    abstract boolean isKnownToBeReadOnly(Connection driver) throws SQLException;

    /** Whether the present session has any use for {@code marks} that outlast a transaction. This sends nothing. */
    abstract boolean canUse(Connection driver, Marks marks) throws SQLException;

    /** Whether this process could find the session of a fenced transaction if it lost the connection now. */
    abstract boolean hasLink();

    /** Gives the session the marks {@code to} instead of {@code from}. The key's mark comes last, so a refusal never leaves it set. */
    abstract void change(Connection driver, @Nullable Marks from, @Nullable Marks to) throws SQLException;

    /**
     * Lists the sessions that have one of the {@code links}, or the marks of another term.
     *
     * @param marks null to look for the links alone
     * @param term the term of these marks
     */
    abstract List<Leftover> list(Connection driver, @Nullable Marks marks, TermFence term, List<Long> links)
            throws SQLException;

    abstract Ending end(Connection driver, Leftover leftover) throws SQLException;

    /** Executes {@code statements} so that neither they nor their failure change a transaction of the application. */
    abstract void aside(Connection driver, Statements statements) throws SQLException;

    /** Probes the session if that is still to do, and returns whether the fence works on it. */
    final boolean admit(Connection driver, boolean isStrict) throws SQLException {
        if (support == Support.UNKNOWN) {
            try {
                probe(driver);
            } catch (SQLException e) {
                if (driver.isClosed()) {
                    throw e;
                }
                if (!isTemporary(e)) {
                    refuse(lacksLocks(driver, e) ? Support.MISSING : Support.REFUSED, e);
                }
            }
        }
        return isFenced(isStrict);
    }

    /** The strict fence insists, so a refusal makes its work fail. */
    final boolean isFenced(boolean isStrict) {
        return isStrict ? support != Support.MISSING : support == Support.FULL;
    }

    /** Executes statements of the fence. If the server refuses them by default, the connection goes on without the fence. */
    final void attempt(Connection driver, boolean isStrict, Statements statements) throws SQLException {
        try {
            statements.execute();
        } catch (SQLException e) {
            if (isStrict || !isRefusal(driver, e)) {
                throw e;
            }
            refuse(Support.REFUSED, e);
        }
    }

    private void refuse(Support why, SQLException refusal) {
        boolean isOtherProduct = why == Support.MISSING && kind == KnownDriver.POSTGRES;
        whyUnfenced = isOtherProduct ? Unfenced.Cause.NO_LOCKS : Unfenced.Cause.refusal(refusal);
        support = why;
        LoanLog.LOG.log(Level.DEBUG, "The server refuses a statement of the fence.", refusal);
    }

    static boolean isRefusal(Connection driver, SQLException failure) throws SQLException {
        return !driver.isClosed() && !isTemporary(failure);
    }

    private static boolean isTemporary(SQLException failure) {
        return TEMPORARY_STATE.matcher(String.valueOf(failure.getSQLState())).matches();
    }

    final boolean isMarked() {
        return held != null;
    }

    final boolean has(Marks marks) {
        return marks.equals(held);
    }

    /** After another failure than the refusal of a first mark, nobody knows which marks the session has, so the connection is closed. */
    final void mark(Connection driver, @Nullable Marks marks) throws SQLException {
        Marks before = held;
        try {
            change(driver, before, marks);
            held = marks;
        } catch (SQLException | RuntimeException e) {
            held = null;
            if (before != null || !(e instanceof SQLException failure && isRefusal(driver, failure))) {
                Abort.closeQuietly(driver);
            }
            throw e;
        }
    }

    /** Returns false if it has had to close the connection instead. */
    final boolean unmark(Connection driver) {
        try {
            if (isMarked()) {
                mark(driver, null);
            }
            return true;
        } catch (SQLException e) {
            LoanLog.LOG.log(Level.DEBUG, "A connection is closed, because it can't remove the marks of the fence.", e);
            return false;
        }
    }

    /** The statements have no parameters, because a pooler may lose a prepared statement. */
    static void execute(Connection driver, String sql) throws SQLException {
        untraced(() -> {
            try (Statement statement = driver.createStatement()) {
                statement.execute(sql);
            }
        });
    }

    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    static <T> List<T> query(Connection driver, String sql, RowReader<T> reader) throws SQLException {
        List<T> all = new ArrayList<>();
        untraced(() -> {
            try (Statement statement = driver.createStatement();
                    ResultSet rows = statement.executeQuery(sql)) {
                while (rows.next()) {
                    all.add(reader.read(rows));
                }
            }
        });
        return all;
    }

    /** A tracing agent sees the driver itself, so it would add the fence's statements to the trace of the user's work. */
    private static void untraced(Statements statements) throws SQLException {
        Optional<SQLException> failure = Untraced.call(() -> {
            try {
                statements.execute();
                return Optional.empty();
            } catch (SQLException e) {
                return Optional.of(e);
            }
        });
        if (failure.isPresent()) {
            throw failure.get();
        }
    }
}
