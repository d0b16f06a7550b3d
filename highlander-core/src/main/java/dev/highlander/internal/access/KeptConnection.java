package dev.highlander.internal.access;

import dev.highlander.lock.Subscription;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection from one use to the next, while somebody has asked to {@link #keep} it. Otherwise each use has a connection of its
 * own. So does a use that overlaps another, which therefore never waits. Thread-safe.
 *
 * <p>The connection is checked before each further use, so that no work has to be repeated after a restart of the server.
 *
 * @param <C> the connection
 */
public final class KeptConnection<C> {
    /** An older connection is replaced, because after a failover it may still work, but lead to the former primary. */
    public static final Duration LIFETIME = Duration.ofMinutes(1);

    private final LongSupplier nanos;
    private final Predicate<C> works;
    private final Consumer<C> closer;

    @GuardedBy("this")
    private final Set<Object> keepers = new HashSet<>();

    @GuardedBy("this")
    private @Nullable Use idle;

    public interface Opener<C, E extends Exception> {
        C open() throws E;
    }

    /** Neither {@code works} nor {@code closer} may throw. */
    public KeptConnection(LongSupplier nanos, Predicate<C> works, Consumer<C> closer) {
        this.nanos = nanos;
        this.works = works;
        this.closer = closer;
    }

    /** Keeps the connection until the result is closed. If it is in use at that moment, it is closed after that use. */
    public synchronized Subscription keep() {
        Object keeper = new Object();
        keepers.add(keeper);
        return () -> discard(leave(keeper));
    }

    public synchronized boolean isKept() {
        return !keepers.isEmpty();
    }

    /** Takes the kept connection if it still works, or else a new one from {@code opener}. */
    public <E extends Exception> Use use(Opener<C, E> opener) throws E {
        Use kept = take();
        if (kept != null && nanos.getAsLong() - kept.openedAt < LIFETIME.toNanos() && works.test(kept.connection)) {
            return kept;
        }
        discard(kept);
        return new Use(opener.open());
    }

    private synchronized @Nullable Use leave(Object keeper) {
        keepers.remove(keeper);
        return isKept() ? null : take();
    }

    private synchronized @Nullable Use take() {
        Use taken = idle;
        idle = null;
        return taken;
    }

    private synchronized boolean offer(Use ended) {
        if (idle != null || !isKept()) {
            return false;
        }
        idle = ended;
        return true;
    }

    private void discard(@Nullable Use use) {
        if (use != null) {
            closer.accept(use.connection);
        }
    }

    /** The sole use of a connection. Close it exactly once. */
    public final class Use implements AutoCloseable {
        private final C connection;
        private final long openedAt = nanos.getAsLong();

        private Use(C connection) {
            this.connection = connection;
        }

        public C connection() {
            return connection;
        }

        @Override
        public void close() {
            if (!offer(this)) {
                discard(this);
            }
        }
    }
}
