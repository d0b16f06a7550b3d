package dev.highlander.jdbc.internal.loan;

import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.singleton.TermFence.Mode;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.fence.Fence;
import dev.highlander.jdbc.internal.fence.Unfenced;
import dev.highlander.jdbc.internal.loan.DetachedCall.Work;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** One call of {@code getConnection} by a singleton. If data sources are nested, one loan remains in the end. */
final class Borrow {
    /** The innermost borrow in progress on a thread, because its data source may ask another lender. */
    private static final ThreadLocal<@Nullable Borrow> CURRENT = new ThreadLocal<>();

    private final Loan loan;
    private final Scope scope;
    private final @Nullable Borrow outer;
    private final @Nullable KnownPool pool;
    private final boolean isSameForAllThreads;
    private final boolean seesAllBorrows;

    /** The loans that data sources behind this one have granted meanwhile. */
    private final List<Loan> inner = new ArrayList<>();

    private volatile Mode fenceMode;

    Borrow(@Nullable Lender lender, Loan loan) {
        this.loan = loan;
        this.scope = loan.scope;
        this.outer = CURRENT.get();
        this.pool = lender == null ? null : lender.pool();
        this.isSameForAllThreads =
                (lender != null && lender.isSameForAllThreads()) || (outer != null && outer.isSameForAllThreads);
        this.seesAllBorrows = lender != null && lender.seesAllBorrows();
        if (lender != null && lender.fence() != Mode.DEFAULT) {
            fenceMode = lender.fence();
        } else if (outer != null) {
            fenceMode = outer.fenceMode;
        } else {
            fenceMode = scope.fence == null ? Mode.OFF : scope.fence.mode();
        }
    }

    /** Passes the choice of a data source on to those in front of it, because the outermost connection may be the only one that stays tied. */
    static void passOutwards(Mode chosen) {
        if (chosen != Mode.DEFAULT) {
            for (Borrow each = CURRENT.get(); each != null; each = each.outer) {
                each.fenceMode = chosen;
            }
        }
    }

    Connection take(Work<Connection> request) throws SQLException {
        try {
            if (scope.refuses()) {
                throw scope.refusal();
            }
            return tie(ask(request));
        } catch (Throwable t) {
            inner.forEach(Loan::end);
            loan.end();
            throw t;
        } finally {
            if (outer == null) {
                scope.afterBorrow(loan);
            }
        }
    }

    private Borrowed ask(Work<Connection> request) throws SQLException {
        DataSource source = Objects.requireNonNull(loan.source());
        PoolProfile profile =
                pool == null || isSameForAllThreads || !scope.needsProxy(pool) ? null : profileOf(source, pool);
        boolean mayDetach = profile != null ? profile.mayDetachBorrow() : pool != null || isSameForAllThreads;
        boolean detaches = mayDetach && scope.detachesBorrow(pool);
        boolean isAtHand = pool == KnownPool.HIKARI && HikariBag.offersAtOnce(source) && !isSameForAllThreads;
        Connection handle;
        if (isAtHand || !detaches) {
            loan.waitsInPlace.set(true);
            handle = run(request);
            loan.waitsInPlace.set(false);
        } else {
            handle = HikariBag.takeAlong(source, () -> run(request), work -> detach(work, Abort::closeQuietly));
        }
        Borrowed borrowed = examine(handle, profile);
        if (profile != null && !borrowed.route().mayDetach()) {
            profile.warnOnceOfCallsInPlace(source, scope.keyName);
        }
        return borrowed;
    }

    private PoolProfile profileOf(DataSource source, KnownPool kind) throws SQLException {
        PoolProfile cached = PoolProfile.cached(source);
        return cached != null ? cached : detach(() -> PoolProfile.read(source, kind), _ -> {});
    }

    private <T> T detach(Work<T> work, Consumer<T> late) throws SQLException {
        return DetachedCall.runBriefly(scope.keyName, work, () -> scope.refuses() ? scope.refusal() : null, late);
    }

    private Connection run(Work<Connection> request) throws SQLException {
        Borrow before = CURRENT.get();
        CURRENT.set(this);
        try {
            return request.run();
        } finally {
            CURRENT.set(before);
        }
    }

    private Borrowed examine(Connection handle, @Nullable PoolProfile profile) throws SQLException {
        if (pool == null || !(scope.needsProxy(pool) || fenceMode != Mode.OFF)) {
            return new Borrowed(handle, unexaminedRoute());
        }
        Connection below = pool.below(handle);
        Route route = profile == null ? unexaminedRoute() : routeOf(handle, below, profile);
        KnownDriver driver = route.driver();
        if (driver != null) {
            return new Borrowed(handle, route, driver.unwrap(below), false);
        }
        boolean isWrapped =
                profile != null && !route.mayDetach() && KnownDriver.of(below).isEmpty();
        return new Borrowed(handle, route, isWrapped ? null : below, isWrapped);
    }

    private Route routeOf(Connection handle, Connection below, PoolProfile profile) throws SQLException {
        Route known = profile.knownRouteOf(below);
        if (known != null) {
            return known;
        }
        return profile.mayDetachBorrow()
                ? detach(() -> profile.examine(below), _ -> Abort.closeQuietly(handle))
                : profile.examine(below);
    }

    private Route unexaminedRoute() {
        return isSameForAllThreads && scope.needsProxy(pool) ? Route.UNTESTED : Route.IN_PLACE;
    }

    Connection tie(Borrowed borrowed) throws SQLException {
        if (scope.refuses()) {
            loan.end();
            DetachedCall.THREADS.execute(() -> Abort.closeQuietly(borrowed.handle()));
            throw scope.refusal();
        }
        TiedConnection tied = JdbcProxy.owner(borrowed.handle());
        if (tied == null) {
            tied = loan.grant(borrowed, scope.needsProxy(pool));
        } else {
            loan.end();
        }
        endInnerLoansBeside(tied);
        if (outer != null) {
            outer.inner.add(tied.loan);
        }
        try {
            fence(tied, borrowed);
        } catch (SQLException | RuntimeException e) {
            Abort.closeQuietly(tied.proxy());
            throw e;
        }
        return tied.proxy();
    }

    /**
     * Only the returned connection stays tied, because the source may be a pool that shares the others among all threads. The exception
     * is a handler's connection from a pool behind a wrapper, which still needs its proxy.
     */
    private void endInnerLoansBeside(TiedConnection returned) {
        for (Loan each : inner) {
            TiedConnection other = Objects.requireNonNull(each.connection());
            if (!other.equals(returned) && (scope.followsStatements() || !other.needsProxy)) {
                loan.replace(each);
            }
        }
    }

    private void fence(TiedConnection tied, Borrowed borrowed) throws SQLException {
        TermFence fence = scope.fence;
        if (fence != null && isFenced(fence, borrowed)) {
            boolean isPooled = pool != null && pool != KnownPool.UNPOOLED && !borrowed.isWrapped();
            Fence.Origin origin = new Fence.Origin(
                    tied.handle,
                    loan.source(),
                    isPooled ? borrowed.driver() : null,
                    pool != null || isSameForAllThreads,
                    seesAllBorrows);
            tied.fence(fence, fenceMode == Mode.STRICT, origin);
        } else if (seesAllBorrows) {
            tied.removeMarks();
        }
    }

    /** By default, a handler on another database keeps the pool's own connection, and nothing is logged. */
    private boolean isFenced(TermFence fence, Borrowed borrowed) {
        if (fenceMode == Mode.OFF) {
            return false;
        }
        boolean isStrict = fenceMode == Mode.STRICT;
        Optional<String> whyOff = fence.whyOff();
        if (isStrict) {
            whyOff.ifPresent(why -> Unfenced.reportLocks(loan.source(), why));
        }
        if (whyOff.isPresent() || !scope.allowsFence(isStrict)) {
            return false;
        }
        Connection driver = borrowed.driver();
        if (isStrict || driver == null || Fence.supports(driver)) {
            return true;
        }
        Unfenced.reportDriver(loan.source(), false);
        return false;
    }
}
