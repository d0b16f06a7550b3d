package dev.highlander.jdbc.internal.loan;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** The calls of one connection that are in progress. There are several only if the application shares the connection among threads. */
final class Calls {
    /** How soon a cancel is repeated, because a server ignores one that arrives before the statement. */
    static final long CANCEL_AGAIN_MILLIS = 50;

    private final List<Call> running = new CopyOnWriteArrayList<>();
    private volatile long latestBeganNanos = System.nanoTime();

    boolean isEmpty() {
        return running.isEmpty();
    }

    List<Call> list() {
        return List.copyOf(running);
    }

    /** The time since the latest call began, or since the borrow if no call was seen. */
    Duration ageOfLatest() {
        return Duration.ofNanos(System.nanoTime() - latestBeganNanos);
    }

    void add(Call call) {
        latestBeganNanos = call.beganNanos;
        running.add(call);
    }

    void end(Call call) {
        running.remove(call);
        call.ended.complete(true);
    }

    /** Completes when the present calls have ended. */
    CompletableFuture<?> ended() {
        return CompletableFuture.allOf(running.stream().map(call -> call.ended).toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Ends a statement that runs in place on Postgres, before the application's {@code cancel} or {@code close} reaches the driver. The
     * driver would make that statement's thread wait for its cancel, where no abort ends the wait.
     *
     * @param target that statement, or its connection
     * @param repeats whether to go on until the statement has ended
     * @return whether there was such a statement
     */
    @SuppressWarnings("ReferenceEquality")
    boolean cancelInPlace(Connection handle, Object target, boolean repeats) throws SQLException {
        for (Call call : running) {
            if (call.isInPlace && call.method.startsWith("execute") && (call.target == target || handle == target)) {
                do {
                    cancel(handle, call);
                } while (repeats && !call.endsWithin(CANCEL_AGAIN_MILLIS));
                return true;
            }
        }
        return false;
    }

    private void cancel(Connection handle, Call call) throws SQLException {
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        synchronized (this) {
            CompletableFuture<?> earlier = call.cancel;
            call.cancel = earlier == null ? sent : CompletableFuture.allOf(earlier, sent);
        }
        try {
            if (!call.ended.isDone()) { // after the write above, which the statement's thread reads after its end
                Cancel.send(handle, List.of());
            }
        } finally {
            sent.complete(true);
        }
    }
}
