package dev.highlander.internal.job.schedule;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutlastTest {
    private static final Outlast DEFAULT = new Outlast(Optional.empty(), Lease.DEFAULT);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "* * * * *   | 03:00:00 | 60",
                "* * * * *   | 03:00:59 | 60",
                "*/2 * * * * | 03:01:50 | 120",
                "0 * * * *   | 03:00:00 | 180",
                "0 * * * *   | 03:59:59 | 180",
                "0,1 3 * * * | 03:00:00 | 60",
                "0,1 3 * * * | 03:01:00 | 180"
            })
    void the_period_of_a_calendar_is_the_gap_around_the_run(String cron, String time, int seconds) {
        long now = Instant.parse("2026-01-01T" + time + "Z").toEpochMilli();

        assertThat(DEFAULT.ofNewRun(Schedule.cron(cron), now)).hasSeconds(seconds);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "29, 0", "30, 30"})
    void a_frequent_calendar_reserves_nothing(int gap, int seconds) {
        Schedule schedule = Schedule.calendar(
                "often", after -> Optional.of(Instant.ofEpochSecond((after.getEpochSecond() / gap + 1) * gap)));

        assertThat(DEFAULT.ofNewRun(schedule, 1_000_000)).hasSeconds(seconds);
    }

    @Test
    void a_job_without_a_period_gets_three_minutes() {
        assertThat(DEFAULT.ofNewRun(Schedule.oncePerTerm(), 0)).hasMinutes(3);
    }

    @Test
    void a_default_below_the_lease_reserves_nothing() {
        Outlast outlast = new Outlast(Optional.empty(), Lease.of(ofSeconds(200)));

        assertThat(outlast.ofNewRun(Schedule.cron("@daily"), 0)).isZero();
        assertThat(outlast.ofLongRun()).isZero();
    }

    @Test
    void the_setting_holds_for_every_run() {
        Outlast outlast = new Outlast(Optional.of(ofMinutes(1)), Lease.DEFAULT);

        assertThat(outlast.ofNewRun(Schedule.fixedRate(ofSeconds(1)), 0)).hasMinutes(1);
        assertThat(outlast.ofLongRun()).hasMinutes(1);
    }
}
