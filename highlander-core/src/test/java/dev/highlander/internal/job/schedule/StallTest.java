package dev.highlander.internal.job.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.AgentRecords;
import dev.highlander.internal.job.record.Stall;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Judges the records that real machines have stored, as a visitor does. */
class StallTest {
    private static final long HOUR = 3600;
    private static final long DAY = 24 * HOUR;
    private static final JobSpec NIGHTLY = OneJob.every(Schedule.cron("@daily"));

    @Test
    void a_run_hangs_after_an_hour_or_after_twice_an_earlier_success() {
        OneJob job = new OneJob(NIGHTLY);
        assertThat(stallAt(job, DAY + HOUR)).isEmpty();
        assertThat(stallAt(job, DAY + HOUR + 1)).contains(Stall.HANGS);

        job.until(DAY + 3 * HOUR).succeed();
        assertThat(stallAt(job, DAY + 3 * HOUR)).isEmpty();
        assertThat(stallAt(job, 2 * DAY + 6 * HOUR)).isEmpty();
        assertThat(stallAt(job, 2 * DAY + 6 * HOUR + 1)).contains(Stall.HANGS);
    }

    @Test
    void a_time_limit_allows_a_long_run_from_the_first_night_and_leaves_no_trace() {
        OneJob job = new OneJob(NIGHTLY.timeLimit(Duration.ofHours(4)));
        assertThat(stallAt(job, DAY + 4 * HOUR)).isEmpty();
        assertThat(job.record().history().get(0).detail())
                .as("the stored format")
                .isEqualTo("may take 240 min");

        assertThat(stallAt(job.timeOut(), DAY + 4 * HOUR + 1)).contains(Stall.HANGS);
        assertThat(job.record().history().get(0).detail()).isEmpty();
    }

    @Test
    void a_run_by_hand_can_hang_too() {
        OneJob job = new OneJob(NIGHTLY.timeLimit(Duration.ofHours(2)));
        job.runNow();
        assertThat(stallAt(job, 2 * HOUR)).isEmpty();
        assertThat(stallAt(job, 3 * HOUR)).contains(Stall.HANGS);
        assertThat(job.succeed().record().history().get(0).detail()).isEqualTo("asked by somebody");
    }

    @Test
    void a_failure_stalls_after_an_hour_and_only_a_success_ends_that() {
        OneJob job =
                new OneJob(NIGHTLY.retries(1, Duration.ofHours(2))).until(DAY).end(Outcome.FAILED);
        assertThat(stallAt(job, DAY + HOUR)).isEmpty();
        assertThat(stallAt(job, DAY + HOUR + 1)).contains(Stall.NOT_SUCCEEDED);
        assertThat(stallAt(job, DAY + 2 * HOUR + 1)).contains(Stall.NOT_SUCCEEDED);
        assertThat(stallAt(job.end(Outcome.FAILED), 2 * DAY + 1)).contains(Stall.NOT_SUCCEEDED);
        assertThat(stallAt(job.succeed(), 2 * DAY + 1)).isEmpty();
    }

    @Test
    void an_early_retry_may_take_as_long_as_a_first_try() {
        OneJob job = new OneJob(NIGHTLY.timeLimit(Duration.ofHours(4)).retries(1));
        assertThat(stallAt(job.until(DAY).end(Outcome.FAILED), DAY + 3 * HOUR)).isEmpty();
    }

    @Test
    void a_removed_job_owes_nothing() {
        OneJob job = new OneJob(NIGHTLY).until(DAY).end(Outcome.FAILED).stop();
        job.stored = Optional.of(AgentRecords.unscheduled(job.record(), AgentRecords.REMOVED));
        assertThat(stallAt(job, 3 * DAY)).isEmpty();
    }

    @Test
    void a_pause_does_not_count_as_time_without_success() {
        OneJob job = new OneJob(OneJob.every(Schedule.fixedDelay(Duration.ofMinutes(1))))
                .succeed()
                .pause();
        assertThat(statusAt(job, DAY).unsuccessfulSince()).isEmpty();

        job.termAt(DAY).end(Outcome.FAILED);
        assertThat(stallAt(job, DAY + 1)).isEmpty();
    }

    private static JobStatus statusAt(OneJob job, long second) {
        return job.until(second).record().status(OneJob.millis(second), 0, true, Optional.empty(), Map.of());
    }

    private static Optional<Stall> stallAt(OneJob job, long second) {
        return Stall.of(statusAt(job, second), Instant.ofEpochMilli(OneJob.millis(second)), Map.of());
    }
}
