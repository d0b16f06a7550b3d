package dev.highlander.jdbc.internal.loan;

import dev.highlander.Term;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.jdbc.internal.connection.DriverSocket;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The connections that one loop, run or handler awaits or holds, and the rules by which it loses them. */
abstract class Scope {
    final Term term;
    final String keyName;
    final Reserver reserver;
    final Set<Loan> loans = ConcurrentHashMap.newKeySet();
    final @Nullable TermFence fence;

    Scope(Term term) {
        this.term = term;
        this.keyName = term.key().toString();
        this.reserver = Reserver.of(term);
        this.fence = TermFence.of(term).orElse(null);
    }

    /** Whether the work gets no more connections. */
    abstract boolean refuses();

    abstract SQLException refusal();

    /** Cuts the connection of {@code loan} if its time is over. This runs before each call, and must not block. */
    abstract void cutIfDue(Loan loan);

    /** Whether a borrow needs another thread. {@code pool} is null for an unknown source that the application has called a pool. */
    abstract boolean detachesBorrow(@Nullable KnownPool pool);

    /** Whether a connection of {@code pool} needs a proxy even without a fence, because an abort alone may not end its calls. */
    abstract boolean needsProxy(@Nullable KnownPool pool);

    /** Whether statements get proxies even without a fence, so that they can be cancelled and detached. */
    abstract boolean followsStatements();

    /** Whether a connection must know its URL before it waits in a statement. */
    boolean needsUrl() {
        return false;
    }

    /** Runs after each call for which {@code socket} was armed. */
    void disarmSoon(DriverSocket socket) {
        socket.disarm();
    }

    /** Catches up on {@link #disarmSoon}. */
    void disarmNow() {}

    /** Runs on the borrower's thread, when the outermost {@code getConnection} is over. */
    void afterBorrow(Loan loan) {}

    /** Whether the fence may make this work fail. */
    boolean allowsFence(boolean isStrict) {
        return true;
    }

    /** Whether each item of this work comes again if the fence makes it fail. */
    boolean getsEachItemAgain() {
        return true;
    }

    /** The same for the present item. Until this is true, the default fence asks before each statement, on the work's own thread. */
    boolean getsItemAgain() {
        return true;
    }

    /** Runs on the thread whose call the fence may have made to fail. */
    void keepCurrentMessage() {}
}
