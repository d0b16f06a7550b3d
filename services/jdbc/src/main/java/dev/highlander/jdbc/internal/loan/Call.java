package dev.highlander.jdbc.internal.loan;

import dev.highlander.internal.database.Moment;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A call that may be waiting for the server. */
final class Call {
    /** A chain of causes may be a circle. */
    private static final int MAX_CAUSES = 10;

    final Object target;
    final String method;
    final boolean isInPlace;
    final Thread caller = Thread.currentThread();
    final long beganNanos = System.nanoTime();
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** Completes when the application's cancel of this call can no longer hit a later statement. */
    volatile @Nullable CompletableFuture<?> cancel;

    /** Whether a {@link LateAnswer} has taken this call on. */
    final AtomicBoolean isWatched = new AtomicBoolean();

    /** When the call failed by the driver's socket timeout. Null if it did not. */
    volatile @Nullable Moment timedOut;

    Call(Object target, String method, boolean isInPlace) {
        this.target = target;
        this.method = method;
        this.isInPlace = isInPlace;
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }

    void failed(SQLException failure) {
        if (Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(SocketTimeoutException.class::isInstance)) {
            timedOut = Moment.now();
        }
    }

    boolean endsWithin(long millis) {
        return ended.copy()
                .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
                .join();
    }
}
