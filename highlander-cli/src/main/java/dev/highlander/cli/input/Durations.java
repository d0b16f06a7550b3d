package dev.highlander.cli.input;

import dev.highlander.internal.shared.DurationSyntax;
import java.time.Duration;
import java.time.format.DateTimeParseException;

/** Durations as people write them: {@code 500ms}, {@code 1d}, {@code 1h30m}, or {@code PT10S} of ISO 8601. */
public final class Durations {
    private static final String REMEDY = " Write whole numbers with units, such as 500ms, 10s, 1h30m or 1d.";

    private Durations() {}

    /** Parses a time limit. {@code 0} means no limit. */
    static Duration parseLimit(String text) {
        return text.matches("0+") || read(text).isZero() ? Duration.ZERO : parse(text);
    }

    /** Parses a duration of a millisecond or more. */
    public static Duration parse(String text) {
        Duration duration = read(text);
        if (duration.toMillis() < 1) {
            throw refusal(text, "is too short. Write 1ms or more.");
        }
        return duration;
    }

    private static Duration read(String text) {
        if (text.startsWith("-")) {
            throw refusal(text, "is negative. Write a duration without a minus sign.");
        }
        if (text.matches("\\d+")) {
            throw refusal(text, "has no unit." + REMEDY);
        }
        try {
            Duration duration = DurationSyntax.parse(text);
            long _ = duration.toNanos(); // Throws on overflow: the library counts in nanoseconds.
            return duration;
        } catch (DateTimeParseException _) {
            throw refusal(text, "is not a duration." + REMEDY);
        } catch (NumberFormatException | ArithmeticException _) {
            throw refusal(text, "is too long. Write less than 292 years.");
        }
    }

    /** Returns an exception that quotes {@code text} as it was typed, and then says {@code why}. */
    public static IllegalArgumentException refusal(String text, String why) {
        return new IllegalArgumentException("\"" + PrintableText.of(text) + "\" " + why);
    }
}
