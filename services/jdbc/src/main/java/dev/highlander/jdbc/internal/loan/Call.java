package dev.highlander.jdbc.internal.loan;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A call that may be waiting for the server. */
final class Call {
    final Object target;
    final String method;
    final boolean isInPlace;
    final long beganNanos = System.nanoTime();
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** Completes when the application's cancel of this call can no longer hit a later statement. */
    volatile @Nullable CompletableFuture<?> cancel;

    /** Whether a {@link LateAnswer} has taken this call on. */
    final AtomicBoolean isWatched = new AtomicBoolean();

    Call(Object target, String method, boolean isInPlace) {
        this.target = target;
        this.method = method;
        this.isInPlace = isInPlace;
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }

    boolean endsWithin(long millis) {
        return ended.copy()
                .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
                .join();
    }
}
