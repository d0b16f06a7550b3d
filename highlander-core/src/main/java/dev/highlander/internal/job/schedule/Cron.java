package dev.highlander.internal.job.schedule;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.Locale;
import java.util.Optional;

/** An expression of crontab(5), with the rules of Debian's cron(8) for clock changes. Immutable. */
public final class Cron {
    private static final int MAX_EXPRESSION_LENGTH = 1000;
    private static final String FIELDS = "minute, hour, day of month, month and day of week";

    private final String expression;
    private final BitSet minutes;
    private final BitSet hours;
    private final BitSet days;
    private final BitSet months;
    private final BitSet weekdays;
    private final boolean isFixedTime;
    private final boolean needsBothDays;

    private Cron(String expression, String[] fields) {
        this.expression = expression;
        minutes = CronField.MINUTE.parse(fields[0]);
        hours = CronField.HOUR.parse(fields[1]);
        days = CronField.DAY.parse(fields[2]);
        months = CronField.MONTH.parse(fields[3]);
        weekdays = CronField.WEEKDAY.parse(fields[4]);
        isFixedTime = !fields[0].startsWith("*") && !fields[1].startsWith("*");
        needsBothDays = fields[2].startsWith("*") || fields[4].startsWith("*");
        if (needsBothDays && months.stream().allMatch(month -> Month.of(month).maxLength() < days.nextSetBit(0))) {
            throw new IllegalArgumentException("names a date that never comes: month " + fields[3] + " has no day "
                    + fields[2] + ". Choose another day or month.");
        }
    }

    /** Throws an {@link IllegalArgumentException} if the expression is wrong, or names a date that never comes. */
    public static Cron parse(String expression) {
        if (expression.length() > MAX_EXPRESSION_LENGTH) {
            throw new IllegalArgumentException("The cron expression " + quoted(expression.substring(0, 40) + "...")
                    + " has " + expression.length() + " characters. Use at most " + MAX_EXPRESSION_LENGTH + ".");
        }
        String plain = expression.strip().replaceAll("[ \t]+", " ");
        try {
            return new Cron(plain, fieldsOf(plain));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("The cron expression " + quoted(plain) + " " + e.getMessage());
        }
    }

    private static String quoted(String typed) {
        StringBuilder text = new StringBuilder("\"");
        typed.chars().forEach(c -> text.append(isPrintable(c) ? (char) c : String.format("\\u%04x", c)));
        return text.append('"').toString();
    }

    private static boolean isPrintable(int character) {
        return character >= ' ' && character <= '~';
    }

    private static String[] fieldsOf(String plain) {
        if (!plain.chars().allMatch(Cron::isPrintable)) {
            throw new IllegalArgumentException(
                    "has a character that cron does not know. Type it again on one line, in plain ASCII.");
        }
        String[] fields = (plain.startsWith("@") ? spelledOut(plain) : plain).split(" ", -1);
        if (fields.length == 5) {
            return fields;
        }
        if (fields[0].contains("=")) {
            throw new IllegalArgumentException("begins with a variable. Remove it, and set a time zone separately.");
        }
        if (fields.length == 6) {
            throw new IllegalArgumentException("has 6 fields. Give only " + FIELDS
                    + ", without the seconds of Spring's form, a zone, a command, or a space within a field.");
        }
        String count =
                plain.isEmpty() ? "is empty" : fields.length == 1 ? "has 1 field" : "has " + fields.length + " fields";
        throw new IllegalArgumentException(count + ". Give " + FIELDS + ", as in \"30 2 * * *\".");
    }

    private static String spelledOut(String nickname) {
        return switch (nickname.toLowerCase(Locale.ROOT)) {
            case "@yearly", "@annually" -> "0 0 1 1 *";
            case "@monthly" -> "0 0 1 * *";
            case "@weekly" -> "0 0 * * 0";
            case "@daily", "@midnight" -> "0 0 * * *";
            case "@hourly" -> "0 * * * *";
            case "@reboot" ->
                throw new IllegalArgumentException("is not supported, because a cluster does not boot as a whole. "
                        + "Use a singleton without a schedule, or Schedule.oncePerTerm() in Java.");
            default ->
                throw new IllegalArgumentException(
                        "is unknown. Use @hourly, @daily, @weekly, @monthly, @yearly, or five fields.");
        };
    }

    /** See {@link LocalTimes#next}. */
    public Optional<Instant> next(Instant after, ZoneId zone) {
        return new LocalTimes(isFixedTime, earliest -> Optional.of(firstMatch(earliest))).next(after, zone);
    }

    private LocalDateTime firstMatch(LocalDateTime earliest) {
        LocalDateTime time = earliest.plusSeconds(59).truncatedTo(ChronoUnit.MINUTES);
        while (true) {
            LocalDate date = time.toLocalDate();
            int hour = hours.nextSetBit(time.getHour());
            int minute = minutes.nextSetBit(hour == time.getHour() ? time.getMinute() : 0);
            if (!months.get(date.getMonthValue())) {
                time = date.withDayOfMonth(1).plusMonths(1).atStartOfDay();
            } else if (hour < 0 || !matchesDay(date)) {
                time = date.plusDays(1).atStartOfDay();
            } else if (minute < 0) {
                time = date.atTime(hour, 0).plusHours(1);
            } else {
                return date.atTime(hour, minute);
            }
        }
    }

    private boolean matchesDay(LocalDate date) {
        boolean day = days.get(date.getDayOfMonth());
        int number = date.getDayOfWeek().getValue();
        boolean weekday = weekdays.get(number) || weekdays.get(number % 7); // Sunday is 7 or 0
        return needsBothDays ? day && weekday : day || weekday;
    }

    /** Returns the expression, with single blanks between its fields. */
    @Override
    public String toString() {
        return expression;
    }
}
