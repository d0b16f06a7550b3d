package dev.highlander.internal.thread;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Records a call on the wrong thread, as in {@code assert agenda.isCurrent() : WrongThread.record()}. Runners catch every error, so the
 * assertion alone would not fail a test.
 */
public final class WrongThread {
    /** {@code FailOnWrongThread} takes this after each of our tests, and finds the field by its name. */
    public static final AtomicReference<@Nullable AssertionError> FIRST_CALL = new AtomicReference<>();

    private WrongThread() {}

    /** Returns the message for the assertion. */
    public static String record() {
        String message = "Highlander has made a call on the wrong thread, " + Thread.currentThread() + ".";
        FIRST_CALL.compareAndSet(null, new AssertionError(message));
        return message;
    }
}
