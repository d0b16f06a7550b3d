package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.schedule.OneJob.EACH_MINUTE;
import static dev.highlander.internal.job.schedule.OneJob.HOURLY;
import static dev.highlander.internal.job.schedule.OneJob.every;
import static dev.highlander.internal.job.schedule.OneJob.millis;
import static dev.highlander.internal.job.schedule.OneJob.rate;
import static dev.highlander.job.RunRecord.Outcome.FAILED;
import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobSpec.Overlap;
import dev.highlander.job.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The waits that make a tick late: those for a slow store, for another run, or across a change of the clock. */
class LatenessTest {
    @Test
    void the_time_of_the_write_adds_to_the_lateness_of_the_tick() {
        OneJob job = new OneJob(HOURLY);
        job.isStoreSlow = true;
        job.termAt(3620).until(3640).answer();
        assertThat(job.history()).containsExactly("3600 MISSED");
    }

    @Test
    void after_an_outage_of_the_store_the_latest_tick_runs_and_has_its_true_beginning() {
        OneJob job = new OneJob(every(Schedule.calendar(
                "each 5 s", after -> Optional.of(Instant.ofEpochSecond(after.getEpochSecond() / 5 * 5 + 5)))));
        job.isStoreSlow = true;
        job.until(19).answer();

        assertThat(job.history()).containsExactly("5..10 MISSED", "15 RUNNING");
        assertThat(job.record().open().orElseThrow().began()).contains(Instant.ofEpochMilli(millis(19)));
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

    @Test
    void a_delay_is_never_too_late() {
        OneJob job = new OneJob(every(Schedule.fixedDelay(ofHours(1)))).succeed();
        job.isStoreSlow = true;
        assertThat(job.until(4000).answer().started).containsExactly("1", "3601");
    }

    @Test
    void the_tick_of_a_term_is_never_too_late() {
        OneJob job = new OneJob(every(Schedule.oncePerTerm())).succeed();
        job.isStoreSlow = true;
        assertThat(job.termAt(10).until(100).answer().started).containsExactly("1", "10");
    }

    @Test
    void a_tick_that_came_during_the_write_is_not_skipped_for_a_short_run() {
        OneJob job = new OneJob(rate(5).overlap(Overlap.SKIP)).succeed();
        job.isStoreSlow = true;
        assertThat(job.until(12).answer().until(13).succeed().started).containsExactly("1", "6", "11");
    }

    @Test
    void a_retry_runs_however_late_until_the_next_tick_is_due() {
        assertThat(new OneJob(HOURLY.retries(1)).until(3600).end(FAILED).stop().termAt(7199).started)
                .containsExactly("3600", "3600 try 2");
        assertThat(new OneJob(HOURLY.retries(1)).until(3600).end(FAILED).stop().termAt(7200).started)
                .containsExactly("3600", "7200");
    }

    @Test
    void an_overdue_rate_runs_once_unless_it_was_paused_or_runs_no_late_ticks() {
        assertThat(new OneJob(rate(1000)).succeed().termAt(3900).history())
                .containsExactly("1 SUCCEEDED", "1001..2001 MISSED", "3001 RUNNING");
        assertThat(new OneJob(rate(1000)).succeed().pause().termAt(3900).started)
                .containsExactly("1");
        assertThat(new OneJob(rate(1000).withoutLateTicks()).succeed().termAt(3900).started)
                .containsExactly("1");
    }

    @Test
    void without_late_ticks_a_retry_can_be_too_late() {
        OneJob job =
                new OneJob(HOURLY.withoutLateTicks().retries(1)).until(3600).end(FAILED);
        job.isStoreSlow = true;
        assertThat(job.until(4000).answer().history()).containsExactly("3600 FAILED");
        assertThat(job.warnings).singleElement().asString().startsWith("is not retried");
    }

    @Test
    void a_tick_that_waits_for_its_group_survives_a_deployment() {
        OneJob job = new OneJob(HOURLY).turn(Turn.TAKEN).until(3900).stop();
        job.turn = Turn.FREE;
        assertThat(job.termAt(3915).started).containsExactly("3600");
    }

    @Test
    void a_tick_that_waits_for_its_own_job_survives_a_deployment() {
        OneJob job =
                new OneJob(rate(3600)).until(3900).stop().until(3905).succeed().termAt(3906);
        assertThat(job.started).containsExactly("1", "3601");
    }

    @Test
    void the_limit_counts_from_the_stop() {
        OneJob job = new OneJob(HOURLY.overlap(Overlap.WAIT))
                .until(7500)
                .stop()
                .succeed()
                .termAt(7526);
        assertThat(job.history()).containsExactly("3600 SUCCEEDED", "7200 MISSED");
    }

    @Test
    void a_run_that_a_run_by_hand_has_put_off_displaces_no_tick() {
        OneJob job = new OneJob(EACH_MINUTE).until(55);
        job.runNow();
        job.until(95).succeed().until(135).succeed();
        assertThat(job.started).containsExactly("55 by hand", "60", "120");
    }

    @Test
    void a_job_with_frequent_ticks_keeps_its_place_in_its_group() {
        OneJob frequent = new OneJob(rate(1)).succeed().turn(Turn.TAKEN).until(25);
        OneJob slow = new OneJob(rate(10)).until(25).turn(Turn.TAKEN).succeed();
        assertThat(frequent.machine.wantsSince()).isLessThan(slow.machine.wantsSince());
    }

    @Test
    void the_wait_for_other_nodes_keeps_its_length_if_the_clock_goes_back() {
        OneJob job = new OneJob(EACH_MINUTE, false).termAt(864_000).leapTo(10).until(11);
        assertThat(job.record().term()).isEqualTo(2);
    }

    @Test
    void a_request_does_not_wait_for_its_own_time_to_come_again() {
        OneJob job = new OneJob(HOURLY).turn(Turn.TAKEN).leapTo(864_030);
        job.runNow();
        assertThat(job.leapTo(10).turn(Turn.FREE).started).containsExactly("864030 by hand");
    }

    @Test
    void a_job_that_waits_for_its_group_is_overdue_until_it_has_run() {
        long slack = 100_000;
        OneJob job = new OneJob(EACH_MINUTE).turn(Turn.TAKEN).until(150);
        assertThat(job.record().isOverdue(millis(150), slack)).isFalse();

        job.until(600);
        assertThat(job.record().isOverdue(millis(600), slack)).isTrue();

        job.turn(Turn.FREE).succeed().until(610);
        assertThat(job.record().isOverdue(millis(610), slack)).isFalse();
    }

    @Test
    void a_tick_that_waits_for_its_group_survives_a_change_of_schedule() {
        OneJob job = new OneJob(HOURLY).turn(Turn.TAKEN).until(3900).stop();
        job.turn = Turn.FREE;
        job.spec = every(Schedule.cron("0,30 * * * *"));
        assertThat(job.termAt(3915).started).containsExactly("3600");
    }

    /** A term that allows ten minutes by default, and whose hold is interrupted from second 10. */
    private static OneJob inAnOutage(JobSpec spec) {
        OneJob job = new OneJob(spec);
        job.defaultCatchUp = 600_000;
        job.termAt(10).machine.interrupted(true);
        return job;
    }

    private static List<String> historyIfBackAt(long second, OneJob job) {
        job.until(second).machine.interrupted(false);
        return job.step().history();
    }

    @Test
    void the_default_limit_is_only_for_ticks_of_jobs_that_set_none() {
        assertThat(historyIfBackAt(4200, inAnOutage(HOURLY))).containsExactly("3600 RUNNING");
        assertThat(historyIfBackAt(4201, inAnOutage(HOURLY))).containsExactly("3600 MISSED");
        for (JobSpec strict : List.of(HOURLY.catchUp(Duration.ZERO), HOURLY.withoutLateTicks())) {
            assertThat(historyIfBackAt(3625, inAnOutage(strict))).containsExactly("3600 RUNNING");
            assertThat(historyIfBackAt(3626, inAnOutage(strict))).containsExactly("3600 MISSED");
        }
        OneJob asked = inAnOutage(HOURLY);
        asked.runNow();
        assertThat(historyIfBackAt(36, asked)).containsExactly("10 by hand MISSED");
    }

    @Test
    void a_tick_is_left_to_the_next_term_if_the_store_is_back_before_the_hold() {
        OneJob job = new OneJob(HOURLY);
        job.isStoreSlow = true;
        job.until(3604).machine.interrupted(true);

        assertThat(job.answer().started).isEmpty();
        assertThat(job.lose().termAt(3620).history()).containsExactly("3600 RUNNING");
    }

    @Test
    void a_tick_that_the_end_of_its_own_run_displaces_does_not_blame_a_group() {
        OneJob job = new OneJob(rate(10)).until(20);
        job.machine.ended(FAILED, "", millis(20));

        assertThat(job.leapTo(21).history()).contains("11 SKIPPED");
        assertThat(job.record().history()).noneMatch(entry -> entry.detail().equals(JobRecord.BEHIND_ITS_GROUP));
    }

    @Test
    void a_job_whose_write_gets_no_answer_leaves_its_place_in_the_queue_to_others() {
        OneJob job = new OneJob(EACH_MINUTE);
        job.isStoreSlow = true;

        assertThat(job.until(61).machine.wantsToBegin()).isTrue();
        assertThat(job.leapTo(70).machine.wantsToBegin()).isFalse();
    }
}
