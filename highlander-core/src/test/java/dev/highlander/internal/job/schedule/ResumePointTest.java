package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.schedule.OneJob.EACH_MINUTE;
import static dev.highlander.internal.job.schedule.OneJob.HOURLY;
import static dev.highlander.internal.job.schedule.OneJob.every;
import static dev.highlander.internal.job.schedule.OneJob.millis;
import static dev.highlander.internal.job.schedule.OneJob.rate;
import static dev.highlander.job.RunRecord.Outcome.LOST;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.JobRecord.Ending;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.Schedule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The rules for going on in another term, step by step. */
class ResumePointTest {
    @Test
    void the_latest_tick_of_a_takeover_runs_late() {
        OneJob job = new OneJob(EACH_MINUTE).termAt(205);
        assertThat(job.history()).containsExactly("60..120 MISSED", "180 RUNNING");
        assertThat(job.logged).containsExactly("60..120 MISSED");
    }

    @Test
    void a_tick_beyond_the_limit_runs_only_with_catch_up() {
        assertThat(new OneJob(HOURLY).termAt(3626).history()).containsExactly("3600 MISSED");
        assertThat(new OneJob(HOURLY.catchUp(ofMinutes(10))).termAt(4200).started)
                .containsExactly("3600");
        assertThat(new OneJob(HOURLY.catchUp(ofMinutes(10))).termAt(4201).started)
                .isEmpty();
    }

    @Test
    void a_job_without_late_ticks_runs_none() {
        OneJob job = new OneJob(EACH_MINUTE.withoutLateTicks().catchUp(ofHours(1))).termAt(61);
        assertThat(job.history()).containsExactly("60 MISSED");
    }

    @Test
    void a_tick_in_the_grace_is_left_to_the_next_term() {
        OneJob job =
                new OneJob(EACH_MINUTE).until(115).stop().until(125).succeed().termAt(126);
        assertThat(job.history()).containsExactly("60 SUCCEEDED", "120 RUNNING");
    }

    @Test
    void a_run_of_a_crashed_node_is_lost_and_counts_as_a_try() {
        assertThat(new OneJob(EACH_MINUTE).until(61).termAt(70).until(119).history())
                .containsExactly("60 LOST");
        OneJob job = new OneJob(HOURLY.retries(1))
                .until(3601)
                .termAt(3610)
                .until(3620)
                .termAt(3630)
                .until(7000);
        assertThat(job.history()).containsExactly("3600 LOST", "3600 try 2 LOST");
    }

    @Test
    void a_term_that_kept_no_record_leaves_its_ticks_unknown() {
        OneJob job = new OneJob(EACH_MINUTE.catchUp(ofHours(1))).termAt(61, 3, OptionalLong.of(2));
        assertThat(job.history()).containsExactly("60 UNKNOWN");
    }

    @Test
    void the_former_table_is_proof_too() {
        OneJob job = new OneJob(EACH_MINUTE);
        job.former = OptionalLong.of(millis(60));
        assertThat(job.termAt(121, 3, OptionalLong.of(2)).history()).containsExactly("60 UNKNOWN", "120 RUNNING");
    }

    @Test
    void without_a_store_the_clean_stop_of_the_term_before_is_proof() {
        assertThat(new OneJob(EACH_MINUTE, false).stop().termAt(61).started).containsExactly("60");
    }

    @Test
    void without_a_store_nothing_else_is_proof() {
        assertThat(new OneJob(EACH_MINUTE, false).termAt(61).until(62).history())
                .containsExactly("60 UNKNOWN");
        for (OptionalLong previous : new OptionalLong[] {OptionalLong.of(2), OptionalLong.empty()}) {
            OneJob job = new OneJob(EACH_MINUTE, false)
                    .stop()
                    .termAt(61, 3, previous)
                    .until(62);
            assertThat(job.history()).containsExactly("60 UNKNOWN");
        }
    }

    @Test
    void a_term_waits_for_a_clean_stop_that_is_on_its_way() {
        OneJob job = new OneJob(EACH_MINUTE, false).stop();
        JobRecord stopped = job.record();
        job.stored = Optional.empty();
        assertThat(job.termAt(61).started).isEmpty();
        assertThat(job.hear(stopped).started).containsExactly("60");
    }

    @Test
    void rates_and_delays_go_on_from_the_last_run() {
        assertThat(new OneJob(rate(100)).until(5).succeed().termAt(50).until(101).started)
                .containsExactly("1", "101");
        JobSpec delay = every(Schedule.fixedDelay(ofSeconds(100)));
        assertThat(new OneJob(delay).until(5).succeed().termAt(50).until(105).started)
                .containsExactly("1", "105");
        assertThat(new OneJob(delay).until(5).succeed().termAt(9000).started).containsExactly("1", "105");
    }

    @Test
    void an_initial_delay_is_waited_once_unless_each_term_begins_anew() {
        Schedule schedule = Schedule.fixedRate(ofHours(1)).initialDelay(ofSeconds(30));
        assertThat(new OneJob(every(schedule)).termAt(20).until(100).started).containsExactly("31");
        OneJob anew = new OneJob(every(schedule.anewEachTerm()))
                .until(31)
                .succeed()
                .termAt(40)
                .until(100);
        assertThat(anew.started).containsExactly("31", "70");
    }

    @Test
    void a_changed_schedule_has_missed_nothing_if_no_tick_was_owed() {
        OneJob job = new OneJob(HOURLY);
        job.spec = EACH_MINUTE;
        assertThat(job.termAt(1210).until(1260).history()).containsExactly("1260 RUNNING");
    }

    @Test
    void a_tick_of_both_schedules_stays_due_and_one_of_the_old_schedule_is_reported() {
        OneJob job = new OneJob(every(Schedule.cron("0,30 * * * *")));
        job.spec = HOURLY;
        assertThat(job.termAt(3610).history()).containsExactly("1800 MISSED", "3600 RUNNING");
        assertThat(job.logged).containsExactly("1800 MISSED");
    }

    @Test
    void a_retry_outlasts_a_change_of_schedule() {
        OneJob job = new OneJob(HOURLY.retries(1)).until(3600).end(LOST);
        job.spec = EACH_MINUTE.retries(1);
        assertThat(job.termAt(3700).started).containsExactly("3600", "3600 try 2");
    }

    @Test
    void a_tick_in_the_first_wait_of_a_new_job_is_reported() {
        OneJob job = new OneJob(HOURLY);
        job.stored = Optional.empty();
        job.expected = millis(3600);
        assertThat(job.termAt(3605).history()).containsExactly("3600 UNKNOWN").isEqualTo(job.logged);
    }

    @Test
    void a_pause_without_a_holder_skips_only_its_own_ticks() {
        assertThat(afterPause(100, 125, 126)).containsExactly("60 MISSED", "120 SKIPPED");
        assertThat(afterPause(50, 115, 126)).containsExactly("60 SKIPPED", "120 RUNNING");
        assertThat(afterPause(61, 65, 66)).containsExactly("60 RUNNING");
    }

    @Test
    void a_pause_skips_its_ticks_also_after_a_term_that_wrote_nothing() {
        OneJob job = new OneJob(EACH_MINUTE);
        job.pause = new JobTerm.Pause(millis(100), millis(125));
        assertThat(job.termAt(126, 3, OptionalLong.of(2)).history()).containsExactly("60 UNKNOWN", "120 SKIPPED");
    }

    private static List<String> afterPause(long since, long until, long term) {
        OneJob job = new OneJob(EACH_MINUTE);
        job.pause = new JobTerm.Pause(millis(since), millis(until));
        return job.termAt(term).history();
    }

    @Test
    void a_record_from_a_dump_is_no_proof() {
        OneJob job = new OneJob(EACH_MINUTE);
        job.isRestored = true;
        assertThat(job.termAt(61).history()).containsExactly("60 UNKNOWN");
    }

    @Test
    void a_holder_writes_over_a_record_from_a_dump_and_keeps_its_retry() {
        OneJob job = new OneJob(EACH_MINUTE.retries(1));
        JobRecord dump = job.record();
        job.termAt(2).until(60).end(LOST).isStoreSlow = true;
        job.machine.doubtStore();
        assertThat(job.step().unanswered).isNotNull();
        assertThat(job.conflictWith(dump, true).until(70).history()).containsExactly("60 LOST", "60 try 2 RUNNING");
    }

    @Test
    void a_job_that_waits_for_the_clock_is_overdue_for_every_reader() {
        OneJob job = new OneJob(EACH_MINUTE).until(60).succeed().termAt(-3600);
        JobStatus waiting = job.record().status(millis(-3600), 25_000, true, Optional.empty(), Map.of());
        assertThat(waiting.overdue()).isTrue();
        assertThat(waiting.problem()).isPresent();
        assertThat(job.record().isOverdue(millis(100), 25_000)).isFalse();
    }

    @Test
    void a_pause_skips_ticks() {
        assertThat(new OneJob(EACH_MINUTE).pause().termAt(121).history()).containsExactly("60..120 SKIPPED");
    }

    @Test
    void a_clock_that_is_behind_repeats_no_tick() {
        OneJob job = new OneJob(EACH_MINUTE).until(60).succeed().termAt(-3600).until(120);
        assertThat(job.started).containsExactly("60", "120");
        assertThat(job.warnings).singleElement().asString().contains("It waits");
    }

    @Test
    void a_record_of_a_clock_that_was_days_ahead_does_not_block_the_job() {
        OneJob job = new OneJob(EACH_MINUTE).leapTo(864_030).termAt(50).until(60);
        assertThat(job.started).containsExactly("60");
        assertThat(job.warnings).singleElement().asString().contains("follows this node's clock");
    }

    @Test
    void the_record_of_a_later_term_is_taken_only_after_a_lease() {
        OneJob job = new OneJob(EACH_MINUTE).termAt(2, 9, OptionalLong.empty()).termAt(10, 5, OptionalLong.empty());
        assertThat(job.until(17).record().term()).isEqualTo(9);
        assertThat(job.until(18).record().term()).isEqualTo(5);
    }

    @Test
    void a_superseded_term_does_not_write_the_end_of_its_run_over_the_later_record() {
        OneJob job = new OneJob(EACH_MINUTE).until(60);
        job.isStoreSlow = true;
        job.timeOut().conflictWith(job.record().by(2, Ending.OPEN, "later")).end(LOST);
        assertThat(job.record().term()).isEqualTo(2);
    }

    @Test
    void a_node_that_wakes_without_its_key_reports_no_tick_as_missed() {
        OneJob job = new OneJob(EACH_MINUTE);
        job.isHeld = false;
        assertThat(job.leapTo(400).lose().logged).isEmpty();
    }

    @Test
    void a_run_that_ends_without_the_key_skips_no_tick() {
        OneJob job = new OneJob(EACH_MINUTE).until(60);
        job.isHeld = false;
        assertThat(job.leapTo(400).succeed().logged).containsExactly("60 SUCCEEDED");
    }

    @Test
    void a_node_without_its_key_never_takes_the_record_of_a_later_term() {
        OneJob job = new OneJob(EACH_MINUTE).termAt(2, 9, OptionalLong.empty());
        job.isHeld = false;
        assertThat(job.termAt(10, 5, OptionalLong.empty()).until(50).record().term())
                .isEqualTo(9);
    }

    @Test
    void a_run_does_not_start_if_the_key_became_uncertain_during_its_write() {
        OneJob job = new OneJob(EACH_MINUTE);
        job.isStoreSlow = true;
        job.until(60).isHeld = false;
        assertThat(job.answer().started).isEmpty();
        job.isHeld = true;
        assertThat(job.termAt(70).started).containsExactly("60");
    }

    @Test
    void a_tick_that_another_writer_has_begun_is_not_begun_again() {
        OneJob job = new OneJob(EACH_MINUTE).termAt(2).until(60);
        job.isStoreSlow = true;
        JobRecord other = job.record().by(1, Ending.OPEN, "earlier").withDue(millis(180));
        job.succeed().until(121).conflictWith(other);
        assertThat(job.history()).containsExactly("60 SUCCEEDED", "120 UNKNOWN");
    }

    @Test
    void a_child_that_may_restart_does_not_say_that_its_term_has_stopped() {
        OneJob job = new OneJob(EACH_MINUTE, false).fail();
        assertThat(job.record().ending()).isEqualTo(Ending.OPEN);
        assertThat(job.termAt(61, 1, OptionalLong.empty()).started).containsExactly("60");
    }
}
