package dev.highlander.jdbc.internal.loan;

import dev.highlander.Term;
import dev.highlander.jdbc.internal.connection.Getters;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.jdbc.internal.connection.PublicUrl;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.annotation.concurrent.GuardedBy;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The scope of one consumer thread or poll. It keeps its connections after a lost key, until its owner cuts it off. */
public final class HandlerScope extends Scope {
    private static final ThreadLocal<@Nullable HandlerScope> OF_THREAD = new ThreadLocal<>();

    /** The listener or poller for which a handler works. */
    public interface Owner {
        /** Whether the handler can ever be cut off. If not, its connections are only watched. */
        default boolean mayCutOff() {
            return true;
        }

        boolean refusesConnections();

        /** True if the owner interrupts its handlers too, so that no interrupt may be cleared. */
        default boolean keepsInterrupt() {
            return true;
        }

        /** Whether the fence may make the handler fail, because its message can be kept. */
        default boolean allowsFence(boolean isStrict) {
            return false;
        }

        /** Whether the source is certain to offer each message again that is kept. */
        default boolean getsEachItemAgain() {
            return true;
        }

        /** The same for the message of the current thread. */
        default boolean getsItemAgain() {
            return true;
        }

        /** Keeps the message of the current thread with its source. */
        default void keepCurrentMessage() {}
    }

    private final Thread thread = Thread.currentThread();
    private final Owner owner;

    @GuardedBy("this")
    private boolean hasInterrupted;

    private HandlerScope(Term term, Owner owner) {
        super(term);
        this.owner = owner;
    }

    /** Gives the current thread a scope, until the same thread closes it. */
    public static HandlerScope bind(Term term, Owner owner) {
        HandlerScope scope = new HandlerScope(term, owner);
        OF_THREAD.set(scope);
        return scope;
    }

    public void close() {
        loans.forEach(Loan::end);
        OF_THREAD.remove();
    }

    /** Null if the current thread is no handler. */
    static @Nullable Loan open(DataSource source) {
        HandlerScope scope = OF_THREAD.get();
        if (scope == null) {
            return null;
        }
        scope.loans.forEach(Loan::endIfClosed);
        Loan loan = new Loan(scope, source);
        scope.loans.add(loan);
        return loan;
    }

    /** Returns at once, with a test of whether any present connection to {@code url} is still in use. That test may call a pool. */
    public BooleanSupplier snapshot(String url) {
        List<Loan> present = List.copyOf(loans);
        return () -> present.stream()
                .filter(loan -> !loan.endIfClosed())
                .flatMap(loan -> Optional.ofNullable(loan.source()).stream())
                .anyMatch(pool -> PoolSettings.urlOf(pool)
                        .filter(own -> PublicUrl.isSame(url, own, pool))
                        .isPresent());
    }

    /** Aborts the connections, and ends a wait for one. Call this once the owner refuses connections. */
    public synchronized void cutOff() {
        for (Loan loan : loans) {
            DataSource source = loan.source();
            if (loan.connection() == null && source != null) {
                // HikariCP notices the interrupt only when it has no idle connection left to check.
                DetachedCall.THREADS.execute(
                        () -> Getters.LENIENT.value(source, "getHikariPoolMXBean", "softEvictConnections"));
                hasInterrupted = true;
                thread.interrupt();
            }
            cutIfDue(loan);
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a pool may lend the same object again
    synchronized void afterBorrow(Loan loan) {
        if (hasInterrupted && !owner.keepsInterrupt()) {
            hasInterrupted = false;
            Thread.interrupted(); // it must not end a wait for anything else, such as a worker
        }
        TiedConnection taken = loan.connection();
        for (Loan earlier : loans) {
            TiedConnection other = earlier.connection();
            if (taken != null && other != null && other != taken && other.proxy() == taken.handle) {
                earlier.end();
            }
        }
    }

    @Override
    void cutIfDue(Loan loan) {
        TiedConnection connection = loan.connection();
        if (connection != null && refuses()) {
            connection.cut(Cut.Reason.OVERDUE, 0);
        }
    }

    @Override
    boolean refuses() {
        return owner.refusesConnections();
    }

    @Override
    SQLException refusal() {
        return new SQLNonTransientConnectionException(
                "The key " + term.key()
                        + " is lost, and the time to stop is over. End this handler: it gets no connection any more.",
                "08003");
    }

    /** A pool's check of a connection from before the loss can outlast the outage grace. */
    @Override
    boolean detachesBorrow(@Nullable KnownPool pool) {
        return owner.mayCutOff() && pool != null;
    }

    /** DBCP connects to the server while it takes an aborted connection back, and c3p0 lets the abort wait for a commit. */
    @Override
    boolean needsProxy(@Nullable KnownPool pool) {
        return owner.mayCutOff() && pool != null && pool != KnownPool.HIKARI && pool != KnownPool.UNPOOLED;
    }

    @Override
    boolean followsStatements() {
        return false;
    }

    @Override
    boolean allowsFence(boolean isStrict) {
        return owner.allowsFence(isStrict);
    }

    @Override
    boolean getsEachItemAgain() {
        return owner.getsEachItemAgain();
    }

    @Override
    boolean getsItemAgain() {
        return owner.getsItemAgain();
    }

    @Override
    void keepCurrentMessage() {
        owner.keepCurrentMessage();
    }
}
