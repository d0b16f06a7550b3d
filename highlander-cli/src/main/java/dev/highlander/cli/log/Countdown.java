package dev.highlander.cli.log;

import dev.highlander.time.DurationText;
import java.time.Duration;

/**
 * The wait between the grant of a key and the start of the command.
 *
 * @param from the start of the wait, in {@link System#nanoTime()}
 * @param length the length of the wait
 */
public record Countdown(long from, Duration length) {
    private static final String WHY = "an earlier holder's command may still run";

    /** The line that is rewritten each second. */
    String left(long now) {
        long nanos = length.toNanos() - (now - from);
        return nanos <= 0
                ? "settling: starting as soon as the lock service confirms the key"
                : "settling, since " + WHY + ": starting in " + (nanos + 999_999_999L) / 1_000_000_000L + " s";
    }

    /** The single line for a stream that is not a terminal. */
    String announcement() {
        return "settling for " + DurationText.of(length) + ", since " + WHY + " for that long";
    }
}
