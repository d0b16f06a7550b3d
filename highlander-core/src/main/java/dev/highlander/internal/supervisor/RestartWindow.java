package dev.highlander.internal.supervisor;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Counts the restarts within a time window, and says when there are too many. As in OTP, a restart exactly at the
 * window's edge counts. Not thread-safe.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a type can be hidden
public final class RestartWindow {
    private final int max;
    private final long lengthNanos;
    private final Deque<Long> restarts = new ArrayDeque<>();

    /** Makes a window that allows {@code max} restarts within {@code lengthNanos}. */
    public RestartWindow(int max, long lengthNanos) {
        this.max = max;
        this.lengthNanos = lengthNanos;
    }

    /** Counts a restart at {@code now}, in nanoseconds. Returns whether the limit is exceeded. */
    public boolean isOneTooMany(long now) {
        restarts.addLast(now);
        while (restarts.getFirst() < now - lengthNanos) {
            restarts.removeFirst();
        }
        return restarts.size() > max;
    }
}
