package dev.highlander.internal.shared;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The durations that all front ends accept: {@code 500ms}, {@code 1d}, {@code 1h30m}, or {@code PT10S} of ISO 8601. */
public final class DurationSyntax {
    /** Has one group for each of {@link #UNITS}. */
    private static final Pattern FORM =
            Pattern.compile("(?:(\\d+)d)?(?:(\\d+)h)?(?:(\\d+)m)?(?:(\\d+)s)?(?:(\\d+)ms)?");

    private static final List<ChronoUnit> UNITS =
            List.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS, ChronoUnit.MILLIS);

    private DurationSyntax() {}

    /** Throws a {@code DateTimeParseException} for another form, and a {@code NumberFormatException} or {@code ArithmeticException} on overflow. */
    public static Duration parse(String text) {
        Matcher parts = FORM.matcher(text);
        return !text.isEmpty() && parts.matches() ? sum(parts) : Duration.parse(text);
    }

    private static Duration sum(Matcher parts) {
        Duration sum = Duration.ZERO;
        for (int i = 0; i < UNITS.size(); i++) {
            String digits = parts.group(i + 1);
            sum = digits == null ? sum : sum.plus(Long.parseLong(digits), UNITS.get(i));
        }
        return sum;
    }
}
