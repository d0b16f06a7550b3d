package dev.highlander.jdbc.internal.loan;

import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.reservation.InternalTerm;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.thread.Interrupts;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.BackendPid;
import dev.highlander.jdbc.internal.connection.DriverSocket;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.fence.Fence;
import dev.highlander.jdbc.internal.loan.DetachedCall.Work;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A connection that its scope can {@linkplain Cut cut}, unless it was closed before. It makes each call on the thread that its
 * {@link Route} names, and refuses all calls after the cut.
 */
final class TiedConnection {
    private enum State {
        OPEN,
        /** The child is closing the connection, which may need an answer from the server. */
        CLOSING,
        /** The connection counts as cut, but neither its cancel nor its abort has begun. */
        WITHHELD,
        CUT,
        /** The connection no longer belongs to the term, and another thread may use it by now. */
        UNTIED
    }

    final Calls calls = new Calls();
    final Connection handle;
    final Route route;
    final Loan loan;
    final boolean needsProxy;
    final SessionEnding ending;
    private final Scope scope;

    /** Changed under the lock of this object. */
    private volatile State state = State.OPEN;

    private volatile Borrowed borrowed;
    private volatile @Nullable Connection proxy;
    private volatile @Nullable Cut cut;
    private volatile @Nullable Fence fence;
    private volatile @Nullable String url;
    private volatile boolean hasHandedOutDriverObject;

    /** Its rows may still be streaming, and MySQL's driver then refuses the statement that removes the marks. */
    private volatile @Nullable Statement lastExecuted;

    TiedConnection(Loan loan, Borrowed borrowed, boolean needsProxy) {
        this.needsProxy = needsProxy;
        this.loan = loan;
        this.scope = loan.scope;
        this.borrowed = borrowed;
        this.handle = borrowed.handle();
        this.route = borrowed.route();
        this.ending = new SessionEnding(scope.reserver, calls, this::link);
        this.url = route.url();
    }

    /** Returns the connection for the application. A handler may get the pool's own. */
    Connection proxy() {
        Connection made = proxy;
        if (made == null) {
            made = needsProxy || fence != null ? JdbcProxy.of(this, handle) : handle;
            proxy = made;
        }
        return made;
    }

    boolean wrapsStatements() {
        return scope.followsStatements() || fence != null;
    }

    /** Fences all later work. If the driver's connection is known, its database is cleared now, before a transaction can begin. */
    void fence(TermFence term, boolean isStrict, Fence.Origin origin) throws SQLException {
        if (fence != null) {
            return;
        }
        Fence made = new Fence(term, isStrict, origin, scope.term, () -> ensureNoSuccessor(term));
        if (isStrict || scope.getsEachItemAgain()) {
            made.activate();
        }
        fence = made;
        if (made.needsStart()) {
            await(begin(handle, "getConnection", true), () -> {
                noteUrl();
                made.start();
                return Optional.empty();
            });
        }
    }

    /** Removes the marks that an earlier borrower has left, for work that the fence does not cover. */
    void removeMarks() throws SQLException {
        if (fence == null && Fence.noteBorrow(handle, true)) {
            await(begin(handle, "getConnection", true), () -> {
                Fence.removeMarks(handle);
                return Optional.empty();
            });
        }
    }

    /** Keeps a successor from ending a connection that the application goes on using outside its term. */
    void finishFenceIfUntied() {
        Fence present = fence;
        if (present != null && !isTied() && !Abort.hasClosed(handle)) {
            present.finish(false, () -> {});
        }
    }

    /** A refused transaction loses its connection, because a rollback could wait for a silent server, and a commit must not follow. */
    private void ensureNoSuccessor(TermFence term) throws SQLException {
        if (!term.excludesSuccessor()) {
            cut(Cut.Reason.OVERDUE, 0);
            throw ended(null);
        }
        refuseIfCut();
    }

    /**
     * Cuts the connection if the successor may have ended its session, and returns whether that is so. A woken process has no time for the
     * stack traces that the pool would log about that session.
     */
    boolean cutIfOvertaken() {
        Fence present = fence;
        if (present == null || !isTied() || !present.isOvertaken()) {
            return false;
        }
        scope.keepCurrentMessage();
        scope.cutIfDue(loan);
        cut(Cut.Reason.OVERDUE, 0);
        return true;
    }

    boolean isFenced() {
        return fence != null && isTied();
    }

    boolean isCut() {
        State present = state;
        return present == State.CUT || present == State.WITHHELD;
    }

    boolean isTied() {
        return state != State.UNTIED;
    }

    void noteDriverObject() {
        hasHandedOutDriverObject = true;
    }

    /** If so, the application can wait for the server unseen, as in {@code COPY}. */
    boolean hasHandedOutDriverObject() {
        return hasHandedOutDriverObject;
    }

    /** Whether a call of {@code method} needs no watching. Even a local one waits if another call holds the driver's locks. */
    boolean answersAtOnce(JdbcMethod method) {
        return (route.isLocal(method) && !hasHandedOutDriverObject && calls.isEmpty()) || !isTied();
    }

    /**
     * Makes a call that may wait for the server.
     *
     * @param subject its first argument, or else the SQL that it executes
     * @param readsStream whether the driver may read a value from the application
     */
    Optional<Object> call(
            Object target,
            JdbcMethod method,
            @Nullable Object subject,
            boolean readsStream,
            Work<Optional<Object>> work)
            throws SQLException {
        scope.cutIfDue(loan);
        Fence present = fence;
        if (present != null && method.executes && !present.isActive() && scope.getsItemAgain()) {
            present.activate();
        }
        boolean mayWaitElsewhere = readsStream || method.hasOwnSocket || (method.executes && mayAwaitCancel(target));
        return await(begin(target, method.name, !mayWaitElsewhere), () -> {
            refuseIfCut();
            borrowed = borrowed.before(method, target);
            if (method.executes) {
                noteUrl();
            } else if (method.cancels && cancelsInPlaceOfDriver(target, method)) {
                return Optional.empty();
            }
            if (present == null) {
                return work.run();
            }
            String sql = method.executes && subject instanceof String text ? text : "";
            DriverSocket socket = present.before(method.forFence(subject), sql, hasHandedOutDriverObject);
            Optional<Object> result = socket == null ? work.run() : runArmed(socket, work);
            if (method.executes) {
                lastExecuted = (Statement) target;
            }
            return result;
        });
    }

    private Optional<Object> runArmed(DriverSocket socket, Work<Optional<Object>> work) throws SQLException {
        socket.arm();
        try {
            return work.run();
        } finally {
            socket.endCall();
            scope.disarmSoon(socket);
        }
    }

    /** After its timeout, a statement awaits the answer to the driver's own cancel, which has another socket. */
    private boolean mayAwaitCancel(Object statement) {
        return route.endsBySocket()
                && scope.followsStatements()
                && calls.isEmpty()
                && OwnQuestion.ask((Statement) statement, Statement.class, Statement::getQueryTimeout) != 0;
    }

    /** Not later, because a waiting call may hold the driver's locks. Not earlier, because that would make a lazy data source connect. */
    private void noteUrl() {
        if (url == null
                && scope.needsUrl()
                && route.driver() != KnownDriver.POSTGRES) { // that driver takes no lock for it
            url = url();
        }
    }

    /** Returns whether nothing of the call is left for the driver. */
    private boolean cancelsInPlaceOfDriver(Object target, JdbcMethod method) throws SQLException {
        boolean closes = method.name.equals("close");
        return route.endsBySocket()
                && route.driver() == KnownDriver.POSTGRES
                && calls.cancelInPlace(handle, target, closes)
                && !closes;
    }

    void close(JdbcMethod method) throws SQLException {
        scope.cutIfDue(loan);
        cutIfOvertaken();
        Call closing = beginClose(route.detached() == Route.Detached.BEYOND_SOCKET);
        if (closing != null) {
            await(closing, () -> {
                try (handle) {
                    cancelsInPlaceOfDriver(handle, method);
                    finishFence();
                    return Optional.empty();
                } finally {
                    synchronized (this) {
                        state = State.UNTIED;
                    }
                    loan.end();
                }
            });
        } else if (!isTied()) {
            finishFenceIfUntied();
            handle.close();
        } else if (isCut()) {
            Objects.requireNonNull(cut).close();
        }
    }

    private void finishFence() {
        Fence present = fence;
        if (present == null) {
            return;
        }
        if (Abort.hasClosed(handle)) {
            present.abandonIfClosed();
            return;
        }
        present.finish(true, this::endStatements);
    }

    /** The pool's close would do this, but the marks must go before that close, and can't go beside another statement. */
    private void endStatements() {
        try {
            if (calls.list().size() > 1) {
                Cancel.send(handle, calls.list());
            }
            Statement last = lastExecuted;
            if (last != null && !last.isClosed()) {
                last.close();
            }
        } catch (SQLException e) {
            LoanLog.LOG.log(Level.DEBUG, "A statement that the work has left open can't be ended.", e);
        }
    }

    private synchronized @Nullable Call beginClose(boolean waitsOnlyForSocket) throws SQLException {
        if (state != State.OPEN) {
            return null;
        }
        state = State.CLOSING;
        return begin(handle, "close", waitsOnlyForSocket);
    }

    /** Takes the lock, so that a cut sees each call that it does not refuse. */
    @SuppressWarnings("ReferenceEquality")
    private synchronized Call begin(Object target, String method, boolean waitsOnlyForSocket) throws SQLException {
        refuseIfCut();
        boolean mustStay = !route.mayDetach() || (target != handle && !scope.followsStatements());
        // Another call may hold the driver's locks while it waits for something else.
        Call call =
                new Call(target, method, mustStay || (waitsOnlyForSocket && route.endsBySocket() && calls.isEmpty()));
        calls.add(call);
        return call;
    }

    private Optional<Object> await(Call call, Work<Optional<Object>> work) throws SQLException {
        try {
            if (call.isInPlace) {
                return runInPlace(call, work);
            }
            return state == State.CLOSING
                    ? HikariBag.takeAlong(loan.source(), () -> run(call, work), this::detachBriefly)
                    : detach(() -> run(call, work));
        } catch (SQLException e) {
            Fence present = fence;
            if (present != null && present.mayHaveCaused(e)) {
                scope.keepCurrentMessage();
            }
            // A driver reports the cancel as a transient error, which invites a retry.
            throw cut != null && !(e instanceof Cut.Ended) ? ended(e) : e;
        }
    }

    private Optional<Object> runInPlace(Call call, Work<Optional<Object>> work) throws SQLException {
        boolean holdsInterrupts = route.endsBySocket() && Interrupts.holdBack();
        try {
            return run(call, work);
        } finally {
            if (holdsInterrupts) {
                Interrupts.letThrough(call.caller);
            }
        }
    }

    private Optional<Object> run(Call call, Work<Optional<Object>> work) throws SQLException {
        try {
            return work.run();
        } catch (SQLException e) {
            call.failed(e);
            Fence present = fence;
            if (present != null) {
                present.abandonIfClosed();
            }
            throw e;
        } finally {
            calls.end(call);
            CompletableFuture<?> cancel = call.cancel;
            if (cancel != null) {
                detach(() -> Optional.ofNullable(cancel.join()));
            }
        }
    }

    private Optional<Object> detach(Work<Optional<Object>> work) throws SQLException {
        return DetachedCall.run(scope.keyName, work, this::giveUp, _ -> {});
    }

    private Optional<Object> detachBriefly(Work<Optional<Object>> work) throws SQLException {
        return DetachedCall.runBriefly(scope.keyName, work, this::giveUp, _ -> {});
    }

    private @Nullable SQLException giveUp() {
        scope.cutIfDue(loan);
        Cut present = cut;
        return present != null && present.isGivenUp() ? present.exception(null) : null;
    }

    private void refuseIfCut() throws SQLException {
        if (isCut()) {
            throw ended(null);
        }
    }

    SQLException ended(@Nullable SQLException cause) {
        Cut present = cut;
        return present != null ? present.exception(cause) : scope.refusal();
    }

    private Connection innermost() {
        return Objects.requireNonNullElse(borrowed.driver(), handle);
    }

    /** Empty if the connection does not tell it. Before the first statement, this may wait for the server. */
    String url() {
        try {
            String known = url;
            Connection asked = route.driver() == null ? handle : innermost();
            return known != null
                    ? known
                    : Objects.requireNonNullElse(asked.getMetaData().getURL(), "");
        } catch (SQLException | RuntimeException | AbstractMethodError e) {
            LoanLog.LOG.log(
                    Level.DEBUG,
                    "A connection does not report its URL, so Highlander can't abort it after an outage.",
                    e);
            return "";
        }
    }

    private OptionalLong link() {
        Fence present = fence;
        return present == null ? OptionalLong.empty() : present.link();
    }

    int backendPid() {
        return BackendPid.mayBeOfStandby(url()) || borrowed.hidesSession()
                ? SessionQuestion.NO_PID
                : BackendPid.of(innermost());
    }

    /** Whether the driver has closed the connection by itself, as after a timeout or a reset. */
    boolean isBroken() {
        return Abort.hasClosed(borrowed.driver()) && !isCut();
    }

    /**
     * Refuses further calls and keeps the connection out of its pool, but lets the present calls wait until {@link #cut}, which must follow.
     * Returns false if it is too late for that.
     */
    synchronized boolean withhold() {
        if (state != State.OPEN) {
            return false;
        }
        cut = newCut(Cut.Reason.OUTAGE);
        state = State.WITHHELD;
        return true;
    }

    /** Returns at once. Does nothing if the connection is cut or untied already. */
    void cut(Cut.Reason reason, long cancelMillis) {
        Cut made;
        synchronized (this) {
            if (state == State.CUT || state == State.UNTIED) {
                return;
            }
            made = state == State.WITHHELD ? Objects.requireNonNull(cut) : newCut(reason);
            cut = made;
            state = State.CUT;
        }
        // The pool logs the abort on the child's thread, which can take longer than a woken child has to end.
        for (Call call : calls.list()) {
            if (call.isInPlace && route.endsBySocket() && scope.term instanceof InternalTerm term) {
                term.abortsCall(call.ended);
            }
        }
        scope.disarmNow(); // a reset is only for the call that is armed
        made.start(cancelMillis);
        loan.end();
    }

    private Cut newCut(Cut.Reason reason) {
        return new Cut(scope.term.key(), reason, borrowed, calls, state == State.CLOSING, ending, loan.source(), fence);
    }

    /** Lets the connection outlive its term, unless it is cut already. */
    synchronized void untie() {
        if (state == State.OPEN) {
            state = State.UNTIED;
        }
    }
}
