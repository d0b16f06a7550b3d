package dev.highlander.internal.job.schedule;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CronAtClockChangesTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final List<String> EXPRESSIONS = List.of(
            "30 2 * * *",
            "0 2 * * *",
            "0 3 * * *",
            "59 1 * * *",
            "15,45 1-3 * * *",
            "0-59 0-23 * * *",
            "0 0 * * *",
            "30 23 * * *",
            "30 0 * * sun",
            "0 12 * * fri,sat",
            "* * * * *",
            "*/30 * * * *",
            "*/20 2 * * *",
            "15 * * * *",
            "0 */2 * * *",
            "* 0 * * sun");

    @Test
    @Tag("thorough")
    void berlinChangesByAnHour() {
        compareWithTheDaemon("Europe/Berlin", "2026-03-29", 60);
        compareWithTheDaemon("Europe/Berlin", "2026-10-25", -60);
    }

    @Test
    @Tag("thorough")
    void lordHoweChangesByHalfAnHour() {
        compareWithTheDaemon("Australia/Lord_Howe", "2024-04-07", -30);
        compareWithTheDaemon("Australia/Lord_Howe", "2024-10-06", 30);
    }

    @Test
    @Tag("thorough")
    void saoPauloChangedAtMidnight() {
        compareWithTheDaemon("America/Sao_Paulo", "2018-02-18", -60);
        compareWithTheDaemon("America/Sao_Paulo", "2018-11-04", 60);
    }

    @Test
    @Tag("thorough")
    void apiaLostADayAndKwajaleinRepeatedOne() {
        compareWithTheDaemon("Pacific/Apia", "2011-12-30", 24 * 60);
        compareWithTheDaemon("Pacific/Kwajalein", "1969-09-30", -23 * 60);
    }

    @Test
    void aFixedTimeInAGapRunsRightAfterIt() {
        assertNext("30 2 * * *", "2026-03-28T02:30+01:00", "2026-03-29T03:00+02:00");
        assertNext("30 2 * * *", "2026-03-29T03:00+02:00", "2026-03-30T02:30+02:00");
    }

    @Test
    void aFixedTimeThatRepeatsRunsTheFirstTime() {
        assertNext("30 2 * * *", "2026-10-24T02:30+02:00", "2026-10-25T02:30+02:00");
        assertNext("30 2 * * *", "2026-10-25T02:31+02:00", "2026-10-26T02:30+01:00");
        assertNext("30 2 * * *", "2026-10-25T02:10+01:00", "2026-10-26T02:30+01:00");
    }

    @Test
    void hourlyFollowsRealTime() {
        assertNext("@hourly", "2026-10-25T02:00+02:00", "2026-10-25T02:00+01:00");
    }

    @Test
    void aScheduleThatAlwaysFallsIntoTheGapHasNoTick() {
        assertThat(Cron.parse("* 2 25-31 3 */7").next(Instant.parse("2026-01-01T00:00:00Z"), BERLIN))
                .isEmpty();
    }

    private static void assertNext(String expression, String after, String expected) {
        assertThat(Cron.parse(expression).next(OffsetDateTime.parse(after).toInstant(), BERLIN))
                .contains(OffsetDateTime.parse(expected).toInstant());
    }

    /** Asks at each minute of three days, and just before and after it. So {@code next} is also shown to be monotonic. */
    private static void compareWithTheDaemon(String zoneId, String day, int changeInMinutes) {
        ZoneId zone = ZoneId.of(zoneId);
        Instant from = Instant.parse(day + "T00:00:00Z").minus(Duration.ofDays(1));
        Instant until = from.plus(Duration.ofDays(3));
        assertThat(zone.getRules().nextTransition(from).getDuration()).hasMinutes(changeInMinutes);
        assertThat(zone.getRules().nextTransition(from).getInstant()).isBefore(until);
        for (String expression : EXPRESSIONS) {
            Cron cron = Cron.parse(expression);
            NavigableSet<Instant> starts = startsOfTheDaemon(expression, zone, from, until);
            for (Instant minute = from; minute.isBefore(until); minute = minute.plusSeconds(60)) {
                for (Instant asked : List.of(minute, minute.plusMillis(1), minute.plusNanos(59_999_999_999L))) {
                    Instant tick = cron.next(asked, zone).orElseThrow();
                    Instant start = starts.higher(asked);
                    if (start == null ? tick.isBefore(until) : !tick.equals(start)) {
                        assertThat(tick).as("%s after %s", expression, asked).isEqualTo(start);
                    }
                }
            }
        }
    }

    /** A model of cron(8). It wakes each minute, and compares the local clock with the last local minute that it has handled. */
    private static NavigableSet<Instant> startsOfTheDaemon(
            String expression, ZoneId zone, Instant from, Instant until) {
        Cron cron = Cron.parse(expression);
        boolean isWild = expression.matches("(\\S+ )?\\*.*");
        NavigableSet<Instant> starts = new TreeSet<>();
        long handled = localMinute(from, zone);
        for (Instant now = from.plusSeconds(60); now.isBefore(until); now = now.plusSeconds(60)) {
            long clock = localMinute(now, zone);
            boolean isCorrection = Math.abs(clock - handled - 1) >= 3 * 60;
            if (isWild || isCorrection) {
                handled = clock - 1;
            }
            while (handled < clock) {
                if (matches(cron, ++handled)) {
                    starts.add(now);
                }
            }
        }
        return starts;
    }

    private static long localMinute(Instant time, ZoneId zone) {
        return time.atZone(zone).toLocalDateTime().toEpochSecond(UTC) / 60;
    }

    /** Uses UTC, for which {@link CronAgainstCronUtilsTest} vouches. */
    private static boolean matches(Cron cron, long localMinute) {
        Instant time = Instant.ofEpochSecond(localMinute * 60);
        return cron.next(time.minusSeconds(1), UTC).orElseThrow().equals(time);
    }
}
