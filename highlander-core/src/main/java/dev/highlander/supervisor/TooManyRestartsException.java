package dev.highlander.supervisor;

import dev.highlander.time.DurationText;
import java.time.Duration;

/** A supervisor has given up, since its children had to be restarted too often. */
public final class TooManyRestartsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    TooManyRestartsException(String supervisor, int max, long window, String child) {
        super("Supervisor " + supervisor + " gave up, because its child " + child + " needed more than " + max
                + " restarts in " + DurationText.of(Duration.ofNanos(window))
                + ". Fix what ends the child, or let the supervisor outlast it with keepRestarting().");
    }
}
