package dev.highlander.spring.internal.messaging.pollers;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.spring.internal.connections.HandlerCutOff;
import dev.highlander.spring.internal.messaging.pollers.sources.FileMark;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Removes the file of a poll that was cut short from its source's filters, so that the next holder finds it. The filters' store may be
 * silent, so each attempt on it has a thread of its own, which the poll can leave behind.
 */
final class FileReturn {
    /** A rollback or a failed attempt may have removed the mark already, so a late removal could hit the mark of the next holder. */
    private static final long BORROW_NANOS = 3_000_000_000L;

    private static final long PAUSE_NANOS = 500_000_000L;

    private final String key;
    private final FileMark mark;
    private final HandlerCutOff connections;
    private CompletableFuture<?> attempt;

    /** Begins the first attempt. Call this on the poll's thread, inside its transaction. */
    FileReturn(String key, FileMark mark, HandlerCutOff connections, boolean isOverdue) {
        this.key = key;
        this.mark = mark;
        this.connections = connections;
        boolean mayRollBack = TransactionSynchronizationManager.isActualTransactionActive();
        this.attempt = mark.mayBlock()
                ? onOwnThread(mayRollBack ? removalWhile(() -> !isOverdue) : mark.removal())
                : CompletableFuture.runAsync(mark.removal(), Runnable::run);
    }

    /**
     * Waits and retries while {@code mayWait} is true, and reports a failure. Call this after the poll's transaction, because the removal
     * may need its row lock or its connection.
     */
    void finish(BooleanSupplier mayWait) {
        if (mark.mayBlock() && mayWait.getAsBoolean()) {
            retryWhile(mayWait);
            if (!attempt.isDone()) {
                reportFailure(null); // a silent store may never let the attempt end
                return;
            }
        }
        var _ = attempt.whenComplete((_, failure) -> {
            if (failure != null) {
                reportFailure(failure.getCause());
            }
        });
    }

    private void retryWhile(BooleanSupplier mayWait) {
        while (await(attempt::isDone, mayWait) && attempt.isCompletedExceptionally()) {
            long failedAt = System.nanoTime();
            if (await(() -> System.nanoTime() - failedAt >= PAUSE_NANOS, mayWait)) {
                attempt = onOwnThread(removalWhile(mayWait));
            }
        }
    }

    /** Returns whether time is left after the wait. */
    private static boolean await(BooleanSupplier condition, BooleanSupplier mayWait) {
        Receiver.awaitUninterruptibly(() -> condition.getAsBoolean() || !mayWait.getAsBoolean());
        return mayWait.getAsBoolean();
    }

    private Runnable removalWhile(BooleanSupplier mayBorrow) {
        return () -> {
            long end = System.nanoTime() + BORROW_NANOS;
            connections.limitConnections(() -> System.nanoTime() - end >= 0 || !mayBorrow.getAsBoolean());
            mark.removal().run();
        };
    }

    private CompletableFuture<?> onOwnThread(Runnable removal) {
        return CompletableFuture.runAsync(
                removal, task -> Daemons.thread(key + "-handover", task).start());
    }

    private void reportFailure(@Nullable Throwable cause) {
        Receiver.LOG.log(
                Level.ERROR,
                "The filter of " + key + " may still count the file " + mark.file()
                        + " as seen. If no instance handles it, remove it from that filter.",
                cause);
    }
}
