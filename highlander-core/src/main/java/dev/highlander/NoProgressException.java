package dev.highlander;

import dev.highlander.time.DurationText;
import java.time.Duration;

/** A child that is expected to report progress has reported none for too long. */
public final class NoProgressException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoProgressException(long silence) {
        super(
                "The task reported no progress for " + DurationText.of(Duration.ofNanos(silence))
                        + ". Fix what it waits for, call Term.progress() more often, or allow more time between progress reports.");
    }
}
