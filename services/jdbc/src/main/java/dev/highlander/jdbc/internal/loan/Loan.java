package dev.highlander.jdbc.internal.loan;

import dev.highlander.internal.reservation.InternalTerm;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A singleton's use of one connection, from its request until it is given back or cut. Any thread may read it. */
final class Loan {
    final Scope scope;

    /** Whether the borrower works for a loop whose grace is over. In a tree, that is so before the term is killed. */
    final BooleanSupplier isLoopKilled;

    final AtomicBoolean hasSeenTermKill = new AtomicBoolean();
    final AtomicBoolean hasSeenLoopKill = new AtomicBoolean();

    /** True while the borrower itself waits in {@code getConnection}, until that is reported. */
    final AtomicBoolean waitsInPlace = new AtomicBoolean();

    private volatile @Nullable DataSource source;
    private volatile @Nullable TiedConnection connection;
    private volatile boolean hasEnded;

    Loan(Scope scope, @Nullable DataSource source) {
        this.scope = scope;
        this.source = source;
        this.isLoopKilled = scope.term instanceof InternalTerm term ? term.killOfCurrentLoop() : () -> false;
    }

    /** Null if a framework has taken the connection itself. */
    @Nullable
    DataSource source() {
        return source;
    }

    /** Takes the place of a loan from the data source behind this one, which may route by tenant and so have no URL itself. */
    void replace(Loan inner) {
        source = inner.source;
        inner.end();
    }

    /** Null while the borrower waits for it. */
    @Nullable
    TiedConnection connection() {
        return connection;
    }

    TiedConnection grant(Borrowed borrowed, boolean needsProxy) {
        TiedConnection tied = new TiedConnection(this, borrowed, needsProxy);
        connection = tied;
        scope.cutIfDue(this);
        return tied;
    }

    /** Leaves the scope, so that the end of the term no longer cuts the connection. */
    void end() {
        hasEnded = true;
        TiedConnection tied = connection;
        if (tied != null) {
            tied.untie();
        }
        scope.loans.remove(this);
    }

    /** Asks the pool, because a handler's close may pass no proxy. Returns whether the loan has ended. */
    boolean endIfClosed() {
        TiedConnection tied = connection;
        try {
            if (!hasEnded && tied != null && tied.calls.isEmpty() && tied.handle.isClosed()) {
                end();
            }
        } catch (SQLException | RuntimeException _) {
            end(); // some pools refuse each call on a connection that was given back
        }
        return hasEnded;
    }
}
