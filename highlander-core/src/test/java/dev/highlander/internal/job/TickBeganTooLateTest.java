package dev.highlander.internal.job;

import static dev.highlander.internal.job.OneJob.HOURLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.job.Schedule;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The limit of lateness was checked before a slow write, or not at all while a job had no turn. */
class TickBeganTooLateTest {
    @Test
    void the_time_of_the_write_adds_to_the_lateness_of_the_tick() {
        OneJob job = new OneJob(HOURLY);
        job.isStoreSlow = true;
        job.termAt(3620).until(3640).answer();
        assertThat(job.history()).containsExactly("3600 MISSED");
    }

    @Test
    void after_an_outage_of_the_store_the_latest_tick_runs_and_has_its_true_beginning() {
        OneJob job = new OneJob(OneJob.every(Schedule.calendar(
                "each 5 s", after -> Optional.of(Instant.ofEpochSecond(after.getEpochSecond() / 5 * 5 + 5)))));
        job.isStoreSlow = true;
        job.until(19).answer();

        assertThat(job.history()).containsExactly("5..10 MISSED", "15 RUNNING");
        assertThat(job.record().open().orElseThrow().began()).contains(Instant.ofEpochMilli(OneJob.millis(19)));
    }

    @Test
    void a_tick_grows_late_while_another_job_of_its_group_waits_for_the_store() {
        OneJob job = new OneJob(HOURLY).turn(Turn.PROMISED).until(5000).turn(Turn.FREE);
        assertThat(job.history()).containsExactly("3600 MISSED");
    }

    @Test
    void a_lost_run_is_not_retried_after_later_ticks_were_missed() {
        OneJob job = new OneJob(HOURLY.retries(1)).until(3601).termAt(20_000).until(21_000);
        assertThat(job.started).containsExactly("3600");
    }
}
