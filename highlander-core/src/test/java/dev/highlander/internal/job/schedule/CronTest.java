package dev.highlander.internal.job.schedule;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CronTest {
    /** A Thursday. */
    private static final Instant NEW_YEAR = Instant.parse("2026-01-01T00:00:00Z");

    private static void assertTicks(String expression, String... expected) {
        Cron cron = Cron.parse(expression);
        List<String> ticks = new ArrayList<>();
        for (Instant time = NEW_YEAR; ticks.size() < expected.length; ) {
            time = cron.next(time, UTC).orElseThrow();
            ticks.add(LocalDateTime.ofInstant(time, UTC).toString());
        }
        assertThat(ticks).as(expression).containsExactly(expected);
    }

    private static void assertRefused(String expression, String rest) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Cron.parse(expression))
                .withMessageStartingWith("The cron expression \"" + expression + "\" ")
                .withMessageContaining(rest);
    }

    @Test
    void twoRestrictedDayFieldsMatchIfEitherDoes() {
        assertTicks("0 0 3 * mon", "2026-01-03T00:00", "2026-01-05T00:00", "2026-01-12T00:00");
        assertTicks("0 0 1-31 * mon", "2026-01-02T00:00", "2026-01-03T00:00");
        assertTicks("0 0 30 2 mon", "2026-02-02T00:00");
    }

    @Test
    void aDayFieldThatBeginsWithAStarMakesBothCount() {
        assertTicks("0 0 */2 * mon", "2026-01-05T00:00", "2026-01-19T00:00", "2026-02-09T00:00");
        assertTicks("0 0 1-7 * */7", "2026-01-04T00:00", "2026-02-01T00:00", "2026-03-01T00:00");
        assertTicks("0 0 29 2 */7", "2032-02-29T00:00", "2060-02-29T00:00", "2088-02-29T00:00", "2128-02-29T00:00");
    }

    @Test
    void sundayIsZeroOrSevenAndMayEndARange() {
        for (String sunday : List.of("0", "7", "sun", "SUN", "0-0", "7-7", "sun-sun")) {
            assertTicks("0 0 * * " + sunday, "2026-01-04T00:00", "2026-01-11T00:00");
        }
        for (String weekend : List.of("6-7", "6-0", "Sat-Sun", "6,0")) {
            assertTicks("0 0 * * " + weekend, "2026-01-03T00:00", "2026-01-04T00:00", "2026-01-10T00:00");
        }
    }

    @Test
    void stepsCountFromTheStartOfTheirRange() {
        assertTicks("0 0 1 10-12/2 *", "2026-10-01T00:00", "2026-12-01T00:00", "2027-10-01T00:00");
        assertTicks("0 0 * * */2", "2026-01-03T00:00", "2026-01-04T00:00", "2026-01-06T00:00");
        assertTicks("0 0 * * sun-fri/3", "2026-01-04T00:00", "2026-01-07T00:00", "2026-01-11T00:00");
        assertTicks("*/60 */24 * * *", "2026-01-02T00:00");
    }

    @Test
    void nicknamesStandForFiveFields() {
        assertTicks("@hourly", "2026-01-01T01:00", "2026-01-01T02:00");
        assertTicks("@daily", "2026-01-02T00:00", "2026-01-03T00:00");
        assertTicks("@MIDNIGHT", "2026-01-02T00:00", "2026-01-03T00:00");
        assertTicks("@weekly", "2026-01-04T00:00", "2026-01-11T00:00");
        assertTicks("@monthly", "2026-02-01T00:00", "2026-03-01T00:00");
        assertTicks("@yearly", "2027-01-01T00:00", "2028-01-01T00:00");
        assertTicks("@annually", "2027-01-01T00:00", "2028-01-01T00:00");
    }

    @Test
    void tabsCapitalsLeadingZerosAndALineEndAreAccepted() {
        String typed = " 05\t02  *\t \tJAN Mon-FRI\r\n";
        assertThat(Cron.parse(typed)).hasToString("05 02 * JAN Mon-FRI");
        assertTicks(typed, "2026-01-01T02:05", "2026-01-02T02:05", "2026-01-05T02:05");
        assertThat(Cron.parse("@daily\r")).hasToString("@daily");
    }

    @Test
    void theNextTickIsStrictlyLater() {
        Cron cron = Cron.parse("* * * * *");
        assertThat(cron.next(NEW_YEAR.minusNanos(1), UTC)).contains(NEW_YEAR);
        assertThat(cron.next(NEW_YEAR, UTC)).contains(NEW_YEAR.plusSeconds(60));
        assertThat(cron.next(NEW_YEAR.plusNanos(1), UTC)).contains(NEW_YEAR.plusSeconds(60));
        assertThat(cron.next(Instant.MAX, UTC)).isEmpty();
    }

    @Test
    void theWrongNumberOfFieldsIsRefused() {
        assertRefused("0 30 2 * * *", "without the seconds of Spring's form");
        assertRefused("30 2 * * * /bin/backup", "a zone, a command");
        assertRefused("0 0 1, 15 * *", "a space within a field");
        assertRefused("", "is empty. Give minute, hour, day of month, month and day of week, as in \"30 2 * * *\".");
        assertRefused("daily", "has 1 field. Give minute");
        assertRefused("30 2 * *", "has 4 fields. Give minute");
        assertRefused("30 2 * * * root backup", "has 7 fields. Give minute");
        assertRefused("CRON_TZ=UTC 30 2 * * *", "begins with a variable");
    }

    @Test
    void theFormsOfOtherSchedulersAreRefused() {
        assertRefused("@reboot", "Schedule.oncePerTerm()");
        assertRefused("@every 5m", "is unknown. Use @hourly");
        assertRefused("0 0 ? * mon", "has \"?\" as its day of month. Only Spring and Quartz know ?, so write *");
        for (String days : List.of("L *", "L-3 *", "15W *", "LW *", "* 5L", "* FRIL", "* 5#3", "* mon#1")) {
            assertRefused("0 0 " + days.replace(" ", " * "), "Only Spring and Quartz know L, W and #");
        }
        assertRefused("5/10 * * * *", "A step needs a range, so write 5-59/10.");
        // Only a * follows real time when the clocks change, but in the field of a day it would change which days
        // match.
        assertRefused("30 0/1 * * *", "so write */1.");
        assertRefused("0/5 2 * * *", "so write */5.");
        assertRefused("0 0 1/2 * mon", "so write 1-31/2.");
        assertRefused("0 22-2 * * *", "A range must go from low to high, so write 22-23,0-2.");
        assertRefused("0 22-6/2 * * *", "so write 22-23/2,0-6/2.");
        assertRefused("50-20/7 * * * *", "so write 50-59/7,4-20/7.");
        assertRefused("0 23-1/3 * * *", "so write 23-23/3.");
        assertRefused("0 0 * * sat-wed/2", "so write 6-7/2,1-3/2.");
    }

    @Test
    void wrongValuesAreRefusedWithTheirField() {
        assertRefused("60 * * * *", "has \"60\" as its minute. Use 0 to 59.");
        assertRefused("0 1,24 * * *", "has \"24\" as its hour. Use 0 to 23.");
        assertRefused("0 0 0 * *", "has \"0\" as its day of month. Use 1 to 31.");
        assertRefused("0 0 * 13 *", "has \"13\" as its month. Use 1 to 12, or jan to dec.");
        assertRefused("0 0 * * monday", "has \"monday\" as its day of week. Use 0 to 7, or sun to sat.");
        for (String minute : List.of("-1", "+1", "1-", "1-2-3", "*-5", "**", "/5", "1.5", "99999999999", "jan")) {
            assertRefused(minute + " * * * *", "has \"" + minute + "\" as its minute. Use 0 to 59.");
        }
        for (String minute : List.of("*/0", "*/", "*/90", "*/-1", "*/2/2", "*/99999999999")) {
            assertRefused(minute + " * * * *", "Use a step from 1 to 60");
        }
        assertRefused("1,,2 * * * *", "Remove the extra comma");
        assertRefused("1, * * * *", "Remove the extra comma");
    }

    @Test
    void aDateThatNeverComesIsRefused() {
        assertRefused("0 0 30 2 *", "names a date that never comes: month 2 has no day 30.");
        assertRefused("0 0 31 apr,jun */2", "never comes");
        assertTicks("0 0 29 2 *", "2028-02-29T00:00");
        assertTicks("0 0 31 4,5 *", "2026-05-31T00:00");
    }

    @Test
    void invisibleCharactersAreShown() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Cron.parse("30\u00a02 * *\n* *"))
                .withMessageContaining("\"30\\u00a02 * *\\u000a* *\" has a character that cron does not know");
    }

    @Test
    void aHugeExpressionIsRefusedUnread() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Cron.parse("1,".repeat(500_000) + "1 * * * *"))
                .withMessage(
                        "The cron expression \"" + "1,".repeat(20) + "...\" has 1000009 characters. Use at most 1000.");
    }
}
