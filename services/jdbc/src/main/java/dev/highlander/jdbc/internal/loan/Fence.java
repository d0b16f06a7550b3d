package dev.highlander.jdbc.internal.loan;

import dev.highlander.Term;
import dev.highlander.internal.singleton.TermFence;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Marks each transaction of one connection with its key and its term, and <em>then</em> checks that no successor can have started. So the
 * successor's {@link Clearing} finds each transaction that can still commit. {@code proof/spec/fence.md} has the rules.
 *
 * <p>Its statements go to the driver's own connection, so that no wrapper routes, rewrites or traces them.
 */
final class Fence {
    /** The term comes first, because a transaction with only the key's mark would look like that of another term. */
    private static final String MARK =
            "select pg_catalog.pg_advisory_xact_lock_shared(?), pg_catalog.pg_advisory_xact_lock_shared(?)";

    private static final Set<String> ROW_WRITES = Set.of("insertRow", "updateRow", "deleteRow");

    interface Check {
        /** Throws if a successor may have started, or if the connection is cut. */
        void ensureNoSuccessor() throws SQLException;
    }

    private final TermFence marks;
    private final @Nullable DataSource source;
    private final Connection handle;
    private final Clearing clearing;
    private final Check check;

    /** The driver's connection, if the handle always leads to the same one. */
    private final @Nullable Connection fixed;

    private volatile boolean hasConnected;

    /** The driver's connection whose transaction is marked. */
    private volatile @Nullable Connection marked;

    Fence(TermFence marks, @Nullable DataSource source, Borrowed borrowed, Term term, Check check) {
        Connection driver = borrowed.driver();
        this.marks = marks;
        this.source = source;
        this.handle = borrowed.handle();
        this.fixed = driver != null && !borrowed.isWrapped() && KnownDriver.POSTGRES.isOwn(driver) ? driver : null;
        this.hasConnected = fixed != null;
        this.check = check;
        this.clearing = new Clearing(marks, term, check);
    }

    boolean needsEarlyClearing() throws SQLException {
        return fixed != null && clearing.isNeeded(fixed) && TransactionState.of(fixed) == TransactionState.IDLE;
    }

    void clearEarly() throws SQLException {
        clear(Objects.requireNonNull(fixed));
    }

    /** Whether a successor may have ended this session, or may do so at any moment. No commit of its transaction has been sent then. */
    boolean isOvertaken() {
        return marked != null && !marks.excludesSuccessor();
    }

    /** Whether {@code failure} may be a refusal, or the successor's end of this session. It then says nothing about the work's item. */
    boolean mayHaveCaused(SQLException failure) {
        return !marks.excludesSuccessor() || failure instanceof Clearing.Abandoned;
    }

    /**
     * Runs before each call that may reach the server.
     *
     * @param subject the call's first argument, or else the SQL that it executes
     */
    void before(JdbcMethod method, @Nullable Object subject, boolean wasUnwrapped) throws SQLException {
        if (method.executes) {
            beforeStatement(subject instanceof String sql ? sql : "");
        } else if (ROW_WRITES.contains(method.name)) {
            beforeStatement("update"); // the driver makes the statement for this row of a result set
        } else if (method.name.equals("setSavepoint")) {
            beforeStatement(""); // a rollback to the savepoint would drop a later mark
        } else if (method.name.equals("commit")
                || (method.name.equals("setAutoCommit") && Boolean.TRUE.equals(subject))) {
            if (hasConnected || wasUnwrapped) {
                beforeCommit();
            }
            marked = null;
        } else if (method.name.equals("rollback") && subject == null) {
            marked = null;
        }
    }

    private void beforeStatement(String sql) throws SQLException {
        hasConnected = true;
        Connection postgres = postgres();
        if (postgres == null) {
            return;
        }
        TransactionState transaction = TransactionState.of(postgres);
        if (transaction == TransactionState.IDLE) {
            marked = null;
            clear(postgres);
        }
        if (postgres.getAutoCommit()) {
            if (!Unfenced.hasReportedAutocommit(marks.key()) && WritingSql.writes(sql) && canFence(postgres)) {
                Unfenced.reportAutocommit(marks.key());
            }
        } else if (transaction != TransactionState.FAILED
                && !postgres.equals(marked)
                && !LeadingSql.mustPrecedeQueries(sql)) {
            clear(postgres); // only if a hook of the pool has begun this transaction
            if (canFence(postgres)) {
                mark(postgres);
            }
        }
    }

    private static boolean canFence(Connection postgres) {
        return !AdvisoryLocks.areKnownToBeMissing(postgres);
    }

    /** A transaction is still unmarked if it has written only by {@code COPY}, for example. */
    private void beforeCommit() throws SQLException {
        Connection postgres = postgres();
        if (postgres != null && canFence(postgres) && TransactionState.of(postgres) == TransactionState.OPEN) {
            beforeStatement("");
            check.ensureNoSuccessor();
        }
    }

    private void clear(Connection postgres) throws SQLException {
        if (clearing.isNeeded(postgres)) {
            clearing.run(postgres);
            if (!canFence(postgres)) {
                Unfenced.report(source, "its server does not have the advisory locks of Postgres");
            }
        }
    }

    private void mark(Connection postgres) throws SQLException {
        check.ensureNoSuccessor(); // not for safety: a woken process has no time to wait for the server
        try (PreparedStatement statement = Clearing.prepare(postgres, MARK, marks.termMark(), marks.keyMark())) {
            statement.execute();
        }
        check.ensureNoSuccessor();
        marked = postgres;
    }

    /** Null if there is nothing to fence, or if a connection behind this one does that. */
    private @Nullable Connection postgres() throws SQLException {
        if (fixed != null) {
            return fixed;
        }
        if (isFencedBehind()) {
            return null;
        }
        Connection postgres = KnownDriver.POSTGRES.unwrap(handle);
        if (postgres == null && !handle.isClosed()) {
            Unfenced.report(source, "its connections do not unwrap to those of the Postgres driver");
        }
        return postgres;
    }

    private boolean isFencedBehind() {
        try {
            return handle.isWrapperFor(Fence.class);
        } catch (SQLException | RuntimeException | AbstractMethodError e) {
            return false;
        }
    }
}
