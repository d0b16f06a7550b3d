package dev.highlander.jdbc.internal.fence;

import dev.highlander.Term;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.singleton.TermFence.Marks;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.DriverSocket;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Marks the work on one borrowed connection with its key and its term, and <em>then</em> checks that no successor can have started. So the
 * successor's {@link Clearing} finds whatever can still commit. {@code proof/spec/fence.md} has the rules.
 *
 * <p>Its statements go to the driver's own connection, so that no wrapper routes, rewrites or traces them.
 */
public final class Fence {
    private static final Pattern QUERY =
            Pattern.compile("(?is)(?:[\\s(]++|--[^\\n]*+|/\\*.*?\\*/)*+(?:select|show)\\b");

    private static final Pattern ROLLBACK = Pattern.compile("(?i)\\brollback\\b");

    public interface Check {
        /** Throws if a successor may have started, or if the connection is cut. */
        void ensureNoSuccessor() throws SQLException;
    }

    public enum Call {
        STATEMENT,
        /** In autocommit mode too, a batch can hold rows while it is being sent. */
        BATCH,
        SAVEPOINT,
        ROLLBACK_TO_SAVEPOINT,
        COMMIT,
        ROLLBACK,
        OTHER
    }

    /**
     * The origin of a connection.
     *
     * @param source null if a framework has taken the connection itself
     * @param pooled the driver's connection, if a known pool lends it, and the handle always leads to the same one
     * @param lendsToAnyThread whether a thread in the background may borrow from the source
     * @param seesAllBorrows whether each later borrower passes {@link #noteBorrow}
     */
    public record Origin(
            Connection handle,
            @Nullable DataSource source,
            @Nullable Connection pooled,
            boolean lendsToAnyThread,
            boolean seesAllBorrows) {}

    private final TermFence term;
    private final Marks marks;
    private final Origin origin;
    private final Clearing clearing;
    private final Check check;

    /**
     * Only this session may get marks that outlast a transaction, because only of this one is it known when other work gets it. It changes if
     * the driver reconnects, but never to null.
     */
    private volatile @Nullable Session pooled;

    /** Whether the marks stay on the session after the loan. MySQL can't tell whether a marked session is idle in its pool. */
    private final boolean keepsMarks;

    /** Several threads may share the connection. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile @Nullable Session latest;

    /** The session whose present transaction is fenced. */
    private volatile @Nullable Session transaction;

    private volatile boolean transactionHasMarks;

    /** Whether those marks may follow a savepoint, so that a rollback to it drops them. */
    private volatile boolean marksFollowSavepoint;

    private volatile boolean mayHaveLostMarks;
    private volatile boolean isActive;
    private volatile boolean hasConnected;
    private volatile boolean isFinished;

    public Fence(TermFence fence, boolean isStrict, Origin origin, Term term, Check check) {
        this.term = fence;
        this.marks = fence.marks(isStrict);
        this.origin = origin;
        this.check = check;
        this.clearing = new Clearing(fence, marks, term, check);
        this.pooled = Session.of(origin.pooled);
        this.keepsMarks = origin.seesAllBorrows
                && pooled != null
                && pooled.marks().mayOutlastLoan()
                && pooled.driver()
                        .equals(Abort.driverOf(origin.handle)); // removeMarks does not look behind a tracing driver
        this.hasConnected = pooled != null;
        if (keepsMarks && pooled != null) {
            pooled.marks().isContested = false;
        }
    }

    /** Whether {@code connection}, which must not be a lazy one, leads to a driver for Postgres, MySQL or MariaDB. */
    public static boolean supports(Connection connection) {
        return Session.of(KnownDriver.unwrapAny(connection)) != null;
    }

    /** Null unless {@code driver} is the own connection of a driver whose socket can be reached. */
    public static @Nullable DriverSocket socketOf(Connection driver) {
        SessionMarks session = SessionMarks.of(driver);
        return session == null ? null : session.socket;
    }

    /** Whether a singleton would take turns with other work on {@code driver}, so that the marks would come and go. */
    public static boolean isContested(Connection driver) {
        SessionMarks session = SessionMarks.ifKnown(driver);
        return session != null && session.isContested;
    }

    /**
     * Call this for each borrower that no fence covers, and remove the marks if it returns true. A successor would otherwise end that
     * borrower's transaction. This sends nothing.
     */
    public static boolean noteBorrow(Connection handle, boolean isOfSingleton) {
        SessionMarks session = SessionMarks.ifKnown(Abort.driverOf(handle));
        if (session == null) {
            return false;
        }
        session.isContested = !isOfSingleton && (session.isContested || session.isMarked());
        return session.isMarked();
    }

    public static void removeMarks(Connection handle) {
        Connection driver = Abort.driverOf(handle);
        SessionMarks session = SessionMarks.ifKnown(driver);
        if (session != null) {
            session.unmark(driver); // after a failure, the borrower's first call fails, as it would have anyway
        }
    }

    /** Until this call, the fence neither marks the work nor makes it fail. */
    public void activate() {
        isActive = true;
    }

    public boolean isActive() {
        return isActive;
    }

    public boolean needsStart() throws SQLException {
        if (pooled == null) {
            return false;
        }
        boolean hasStep = isActive
                ? clearing.isNeeded(pooled.marks()) || (keepsMarks && lacksSessionMarks(pooled))
                : lacksLink(pooled);
        return (pooled.marks().isMarked() && !pooled.marks().has(marks)) || (hasStep && pooled.isIdle());
    }

    /** Work that is not fenced can still lose its connection. On MySQL it gets no link, because none may outlive its loan. */
    private static boolean lacksLink(Session session) {
        return session.marks().mayOutlastLoan() && session.marks().support == SessionMarks.Support.UNKNOWN;
    }

    /** Empty unless the session is on Postgres, and its server has accepted the link. */
    public OptionalLong link() {
        Session session = latest == null ? pooled : latest;
        return session != null
                        && session.marks().mayOutlastLoan()
                        && session.marks().isFenced(false)
                ? OptionalLong.of(session.marks().link)
                : OptionalLong.empty();
    }

    /** Runs at the borrow, because the application may use the driver's own API, such as {@code COPY}, before any statement. */
    public void start() throws SQLException {
        if (pooled == null) {
            return;
        }
        if (isActive && pooled.isIdle()) {
            clear(pooled);
            if (keepsMarks && lacksSessionMarks(pooled)) {
                markSession(pooled);
            }
        } else if (lacksLink(pooled) && pooled.isIdle()) {
            pooled.marks().admit(pooled.driver(), false);
        }
        if (!pooled.marks().has(marks)) {
            pooled.marks().unmark(pooled.driver());
        }
    }

    /**
     * Runs before each call that may reach the server, and returns the socket if an abort of that call must reset it.
     *
     * @param sql the text of a statement, or else empty
     */
    public @Nullable DriverSocket before(Call call, String sql, boolean wasUnwrapped) throws SQLException {
        if (call == Call.OTHER) {
            return null;
        }
        lock.lock();
        try {
            followDriver();
            if (!isActive) {
                if (pooled != null && call != Call.COMMIT && call != Call.ROLLBACK) {
                    pooled.marks().unmark(pooled.driver());
                }
                return null;
            }
            DriverSocket reset = switch (call) {
                case STATEMENT, BATCH -> beforeStatement(sql, call == Call.BATCH);
                case SAVEPOINT -> beforeStatement("savepoint", false);
                case COMMIT -> hasConnected || wasUnwrapped ? beforeCommit() : null;
                case ROLLBACK, ROLLBACK_TO_SAVEPOINT, OTHER -> null;
            };
            if (call == Call.COMMIT || call == Call.ROLLBACK) {
                transaction = null;
            } else if (marksFollowSavepoint
                    && (call == Call.ROLLBACK_TO_SAVEPOINT
                            || ROLLBACK.matcher(sql).find())) {
                mayHaveLostMarks = true;
            }
            return reset;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the driver has replaced its session. The server may not have heard that the former one is closed. */
    private boolean followDriver() {
        Session former = pooled;
        Session present = former != null && former.isReplaced() ? Session.of(former.driver()) : null;
        if (present == null) {
            return false;
        }
        abandonIfClosed();
        pooled = present;
        latest = latest == null ? null : present;
        return true;
    }

    private @Nullable DriverSocket beforeStatement(String sql, boolean isBatch) throws SQLException {
        hasConnected = true;
        Session session = session();
        if (session == null || !prepare(session, sql)) {
            return null;
        }
        if (followDriver()) { // Connector/J may return to its first host after any statement, also after the mark
            return beforeStatement(sql, isBatch);
        }
        check.ensureNoSuccessor();
        if (!session.driver().getAutoCommit()) {
            return null;
        }
        // A single statement of this kind ends by itself, so it leaves nothing that would have to be found.
        boolean endsByItself = !isBatch && session.marks().endsSingleStatements() && session.isIdle();
        return endsByItself || (session.marks().isOwn && canFindLater(session)) ? session.marks().socket : null;
    }

    /** A transaction is still unmarked if it has written only by {@code COPY}, for example. */
    private @Nullable DriverSocket beforeCommit() throws SQLException {
        Session session = session();
        if (session == null) {
            return null;
        }
        // MariaDB's driver can replay a transaction on a new session.
        boolean hasMoved = session.equals(pooled) && transaction != null && !session.equals(transaction);
        if (!session.driver().getAutoCommit()
                && (hasMoved || session.marks().stateOf(session.driver()) == TransactionState.OPEN)) {
            prepare(session, "");
        }
        if (!session.equals(transaction)) {
            return null;
        }
        check.ensureNoSuccessor();
        return canFindLater(session) ? session.marks().socket : null;
    }

    /** Clears and marks as far as {@code sql} needs that, and returns whether the fence covers the session. */
    private boolean prepare(Session session, String sql) throws SQLException {
        latest = session;
        TransactionState state = session.marks().stateOf(session.driver());
        if (state == TransactionState.IDLE) {
            transaction = null;
        } else if (state == TransactionState.FAILED) {
            return false;
        } else if (session.equals(transaction) && !mayHaveLostMarks) {
            return true;
        }
        // The Postgres driver may also be in that mode inside a transaction of JTA.
        boolean isAutoCommit =
                state == TransactionState.IDLE && session.driver().getAutoCommit();
        boolean mustLead = !isAutoCommit && session.marks().hasTransactionMarks() && LeadingSql.mustPrecedeQueries(sql);
        boolean mayQuery = state == TransactionState.IDLE || !mustLead;
        if (mayQuery) {
            clear(session);
        }
        if (!isFenced(session)) {
            return false;
        }
        // A read-only transaction locks no rows, and a mark could move it from a replica to the primary.
        boolean needsMarks =
                isAutoCommit || marks.isStrict() || !session.marks().isKnownToBeReadOnly(session.driver());
        if (needsMarks && mayQuery && lacksSessionMarks(session) && needsSessionMarks(session, isAutoCommit, sql)) {
            check.ensureNoSuccessor(); // not for safety: a woken process has no time to wait for the server
            markSession(session);
        } else if (pooled == null
                && !session.marks().hasTransactionMarks()
                && needsMarks
                && needsSessionMarks(session, isAutoCommit, sql)) {
            Unfenced.report(origin.source, marks.isStrict(), Unfenced.Cause.HIDDEN_POOL);
        }
        if (!isAutoCommit && !mustLead) {
            transactionHasMarks = false;
            if (needsMarks && session.marks() instanceof PostgresMarks postgres) {
                check.ensureNoSuccessor();
                boolean sessionHasMarks = session.equals(pooled) && postgres.has(marks);
                postgres.attempt(
                        session.driver(),
                        marks.isStrict(),
                        () -> transactionHasMarks = postgres.markTransaction(session.driver(), marks, sessionHasMarks));
            }
            marksFollowSavepoint = transactionHasMarks && state == TransactionState.OPEN;
            mayHaveLostMarks = false;
            transaction = session;
        }
        return isFenced(session);
    }

    /** Reports a session that is not, unless its probe is still to come. */
    private boolean isFenced(Session session) {
        boolean isFenced = session.marks().isFenced(marks.isStrict());
        if (!isFenced && session.marks().support != SessionMarks.Support.UNKNOWN) {
            Unfenced.report(origin.source, marks.isStrict(), session.marks().whyUnfenced);
        }
        return isFenced;
    }

    private void markSession(Session session) throws SQLException {
        session.marks()
                .attempt(
                        session.driver(),
                        marks.isStrict(),
                        () -> session.marks().mark(session.driver(), marks));
    }

    private void clear(Session session) throws SQLException {
        latest = session;
        if (clearing.isNeeded(session.marks())) {
            clearing.run(session.driver(), session.marks());
        }
    }

    private boolean lacksSessionMarks(Session session) throws SQLException {
        return !session.marks().has(marks)
                && session.equals(pooled)
                && session.marks().isOwn
                && session.marks().isFenced(marks.isStrict())
                && session.marks().canUse(session.driver(), marks);
    }

    /** Marks that have to be removed cost two round trips, so a read gets none, and a transaction on Postgres gets its own. */
    private boolean needsSessionMarks(Session session, boolean isAutoCommit, String sql) {
        if (keepsMarks) {
            return true;
        }
        return isAutoCommit ? !QUERY.matcher(sql).lookingAt() : !session.marks().hasTransactionMarks();
    }

    /** A reset is lost in a network cut, whereas an ordinary close is sent again. So it would leave rows locked unless this node follows up. */
    private boolean canFindLater(Session session) {
        return canEndLater(session) && session.marks().hasLink();
    }

    private boolean canEndLater(Session session) {
        return origin.lendsToAnyThread && session.marks().mayEndOwn;
    }

    private boolean hasMarksToRemove() {
        return !isFinished
                && pooled != null
                && pooled.marks().isMarked()
                && (!keepsMarks || hasUnseenTransaction(pooled));
    }

    /**
     * A pool rolls back only what a statement has begun, and not what {@code getSchema} has, for example. With marks, that transaction would
     * look like unfinished work for as long as the session waits in the pool.
     */
    private boolean hasUnseenTransaction(Session session) {
        try {
            return transaction == null && !session.isIdle();
        } catch (SQLException _) {
            return true;
        }
    }

    /**
     * Makes the connection safe for other work. Only the first call does anything, because it may have another borrower afterwards.
     *
     * @param returnsToPool false if the application goes on using the connection outside its term
     * @param beforeRemoval runs if marks have to be removed, which needs a connection without other statements
     */
    public void finish(boolean returnsToPool, Runnable beforeRemoval) {
        if (isFinished) {
            return;
        }
        followDriver();
        boolean removesMarks = hasMarksToRemove() || !returnsToPool;
        isFinished = true;
        handTransactionOn();
        if (pooled != null && removesMarks && pooled.marks().isMarked()) {
            beforeRemoval.run();
            boolean isOpen = pooled.marks().unmark(pooled.driver());
            // A successor may have listed the session before the marks were gone, and would then end the next
            // borrower's work.
            if (isOpen && returnsToPool && !term.excludesSuccessor()) {
                Abort.closeQuietly(pooled.driver());
            }
        }
        if (abandonIfClosed() && returnsToPool && pooled != null) {
            Abort.showToPool(origin.handle);
        }
    }

    /** Some pools let the next borrower continue an open transaction. The strict fence assumes that JTA commits it instead. */
    private void handTransactionOn() {
        Session open = transaction;
        if (open != null
                && transactionHasMarks
                && !marks.isStrict()
                && open.marks() instanceof PostgresMarks postgres) {
            try {
                if (postgres.stateOf(open.driver()) == TransactionState.OPEN) {
                    postgres.handTransactionOn(open.driver());
                }
            } catch (SQLException _) {
                Abort.closeQuietly(open.driver());
            }
        }
    }

    /** If the driver has closed its connection, the server may not have heard of it, so this node ends the session. Returns whether it has. */
    public boolean abandonIfClosed() {
        Session session = latest == null ? pooled : latest;
        if (session == null || !session.isClosed()) {
            return false;
        }
        if (session.marks().isFenced(marks.isStrict())
                && !session.marks().isAbandoned.getAndSet(true)) {
            AbandonedSessions.add(term.key(), session.marks().link);
            DriverSocket socket = session.marks().socket;
            if (socket != null && socket.wasReset() && origin.source != null && canEndLater(session)) {
                AbandonedSessions.endSoon(origin.source, term, session.marks().link);
            }
        }
        return true;
    }

    /** Whether a successor may have ended this session, or may do so at any moment. */
    public boolean isOvertaken() {
        return (transaction != null || (!keepsMarks && hasMarksToRemove())) && !term.excludesSuccessor();
    }

    /** Whether {@code failure} may be a refusal, or the successor's end of this session. It then says nothing about the work's item. */
    public boolean mayHaveCaused(SQLException failure) {
        return latest != null && (!term.excludesSuccessor() || failure instanceof Clearing.Stopped);
    }

    /** Null if there is nothing to fence, or if a connection behind this one does that. */
    private @Nullable Session session() throws SQLException {
        if (pooled != null) {
            return pooled;
        }
        if (isFencedBehind()) {
            return null;
        }
        Session session = Session.of(KnownDriver.unwrapAny(origin.handle));
        if (session == null && !origin.handle.isClosed()) {
            Unfenced.reportDriver(origin.source, marks.isStrict());
        }
        return session;
    }

    private boolean isFencedBehind() {
        try {
            return origin.handle.isWrapperFor(Fence.class);
        } catch (SQLException | RuntimeException | AbstractMethodError _) {
            return false;
        }
    }
}
