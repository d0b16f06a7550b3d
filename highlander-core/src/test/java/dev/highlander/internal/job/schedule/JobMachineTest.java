package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.schedule.OneJob.EACH_MINUTE;
import static dev.highlander.internal.job.schedule.OneJob.HOURLY;
import static dev.highlander.internal.job.schedule.OneJob.every;
import static dev.highlander.internal.job.schedule.OneJob.millis;
import static dev.highlander.internal.job.schedule.OneJob.rate;
import static dev.highlander.job.RunRecord.Outcome.FAILED;
import static dev.highlander.job.RunRecord.Outcome.LOST;
import static dev.highlander.job.RunRecord.Outcome.SKIPPED;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.job.JobSpec.Overlap;
import dev.highlander.job.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The rules for one term, step by step. */
class JobMachineTest {
    @Test
    void a_tick_is_recorded_under_the_token_before_it_begins() {
        OneJob job = new OneJob(EACH_MINUTE);
        job.isStoreSlow = true;
        job.until(61);
        assertThat(job.started).isEmpty();
        assertThat(job.unanswered.record().open().orElseThrow().token()).isEqualTo(1);

        job.answer();
        assertThat(job.started).containsExactly("60");
        assertThat(job.history()).containsExactly("60 RUNNING");
    }

    @Test
    void a_job_that_is_not_due_writes_once_a_term() {
        OneJob job = new OneJob(HOURLY).until(3000).stop();
        assertThat(job.writes).isOne();
        assertThat(job.machine.isDone()).isTrue();
    }

    @Test
    void a_failed_tick_is_not_retried_by_default() {
        OneJob job = new OneJob(EACH_MINUTE).until(61).end(FAILED).until(121).succeed();
        assertThat(job.history()).containsExactly("60 FAILED", "120 SUCCEEDED");
        assertThat(job.logged).isEqualTo(job.history());
    }

    @Test
    void the_history_is_bounded_and_keeps_the_last_success() {
        OneJob job = new OneJob(EACH_MINUTE).until(60).succeed();
        for (int minute = 2; minute < 50; minute++) {
            job.until(minute * 60L).end(FAILED);
        }
        assertThat(job.history()).hasSize(JobRecord.MAX_ENTRIES).endsWith("2940 FAILED");
        assertThat(job.record().lastSuccess().orElseThrow().tick().toEpochMilli())
                .isEqualTo(millis(60));
        assertThat(job.record().owed()).isEqualTo(millis(120));
    }

    @Test
    void a_calendar_skips_the_ticks_of_a_long_run() {
        OneJob job = new OneJob(EACH_MINUTE).until(190).succeed().until(240);
        assertThat(job.history()).containsExactly("60 SUCCEEDED", "120..180 SKIPPED", "240 RUNNING");
    }

    @Test
    void with_wait_the_latest_tick_follows_a_long_run_however_late() {
        OneJob job = new OneJob(EACH_MINUTE.overlap(Overlap.WAIT)).until(235).succeed();
        assertThat(job.history()).containsExactly("60 SUCCEEDED", "120 SKIPPED", "180 RUNNING");
    }

    @Test
    void a_delay_counts_from_the_end_of_a_run() {
        OneJob job = new OneJob(every(Schedule.fixedDelay(ofSeconds(10))))
                .until(100)
                .succeed()
                .until(110);
        assertThat(job.history()).containsExactly("1 SUCCEEDED", "110 RUNNING");
    }

    @Test
    void nothing_begins_until_a_run_that_has_timed_out_has_ended() {
        OneJob job = new OneJob(HOURLY.retries(1, ofSeconds(10)))
                .until(3630)
                .timeOut()
                .until(3700);
        assertThat(job.runNow()).isEqualTo(ManualRunAnswer.WAITS);
        assertThat(job.history()).containsExactly("3600 TIMED_OUT");
        assertThat(job.record().isOverdue(millis(3700), 25_000)).isTrue();
        assertThat(job.started).containsExactly("3600");

        job.succeed().succeed().until(3710);
        assertThat(job.history()).containsExactly("3600 TIMED_OUT", "3700 by hand SUCCEEDED", "3600 try 2 RUNNING");
    }

    @Test
    void a_stop_waits_for_a_run_that_has_timed_out() {
        OneJob job = new OneJob(EACH_MINUTE).until(70).timeOut().stop().until(500);
        assertThat(job.machine.isDone()).isFalse();
        assertThat(job.end(LOST).machine.isDone()).isTrue();
    }

    @Test
    void retries_keep_their_tick_and_are_counted() {
        OneJob job = new OneJob(HOURLY.retries(2, ofSeconds(10)))
                .until(3600)
                .end(FAILED)
                .until(3609);
        assertThat(job.started).containsExactly("3600");

        job.until(3610).end(FAILED).until(3620).end(FAILED).until(7000);
        assertThat(job.started).containsExactly("3600", "3600 try 2", "3600 try 3");
    }

    @Test
    void the_next_tick_ends_the_retries() {
        OneJob job = new OneJob(EACH_MINUTE.retries(2, ofSeconds(70)))
                .until(60)
                .end(FAILED)
                .until(120)
                .succeed()
                .until(179);
        assertThat(job.started).containsExactly("60", "120");
    }

    @Test
    void a_run_by_hand_leaves_the_schedule_alone_and_is_not_retried() {
        OneJob job = new OneJob(rate(100).retries(1)).succeed().until(50);
        assertThat(job.runNow()).isEqualTo(ManualRunAnswer.BEGINS);
        job.end(FAILED).until(101);
        assertThat(job.started).containsExactly("1", "50 by hand", "101");
    }

    @Test
    void a_tick_waits_for_a_run_by_hand() {
        OneJob job = new OneJob(EACH_MINUTE).until(59);
        job.runNow();
        job.until(110).succeed();
        assertThat(job.history()).containsExactly("59 by hand SUCCEEDED", "60 RUNNING");
    }

    @Test
    void requests_during_a_run_add_one_run_after_it() {
        OneJob job = new OneJob(EACH_MINUTE).until(61);
        assertThat(job.runNow()).isEqualTo(ManualRunAnswer.WAITS);
        assertThat(job.runNow()).isEqualTo(ManualRunAnswer.ALREADY_WAITS);
        assertThat(job.until(100).started).containsExactly("60");
        assertThat(job.succeed().succeed().started).containsExactly("60", "61 by hand");
    }

    @Test
    void a_stop_refuses_requests_and_records_the_one_that_waits() {
        OneJob job = new OneJob(EACH_MINUTE).until(61);
        job.runNow();
        assertThat(job.stop().runNow()).isEqualTo(ManualRunAnswer.NOT_HERE);
        assertThat(job.succeed().history()).containsExactly("60 SUCCEEDED", "61 by hand MISSED");
    }

    @Test
    void a_tick_is_not_late_while_it_waits_for_its_group() {
        OneJob job = new OneJob(HOURLY).turn(Turn.TAKEN).until(5000);
        assertThat(job.started).isEmpty();
        assertThat(job.turn(Turn.FREE).started).containsExactly("3600");
    }

    @Test
    void a_run_whose_end_is_stored_late_is_not_logged_as_lost() {
        OneJob job = new OneJob(EACH_MINUTE).until(60);
        job.isStoreSlow = true;
        JobRecord late = job.succeed().unanswered.record();
        job.logged.clear();
        job.termAt(70).conflictWith(late);
        assertThat(job.logged).isEmpty();
        assertThat(job.history()).containsExactly("60 SUCCEEDED");
    }

    @Test
    void a_request_is_logged_if_the_term_ends_before_its_first_read() {
        OneJob job = new OneJob(EACH_MINUTE, false).termAt(10);
        job.runNow();
        assertThat(job.lose().logged).containsExactly("10 by hand MISSED");
    }

    @Test
    void a_tick_is_retried_however_many_runs_by_hand_come_between() {
        OneJob job = new OneJob(HOURLY.retries(1)).until(3600).end(FAILED);
        for (int i = 0; i < JobRecord.MAX_ENTRIES; i++) {
            job.runNow();
            job.succeed();
        }
        assertThat(job.until(3700).started).endsWith("3600 try 2");
    }

    @Test
    void a_retry_is_not_dropped_in_silence_when_the_record_lacks_its_run() {
        OneJob job = new OneJob(HOURLY.retries(1)).until(3600).end(FAILED).stop();
        job.stored = JobRecord.parse(job.stored.orElseThrow().content().replaceFirst(";job-run .*", ""));

        assertThat(job.termAt(3601).until(3700).warnings)
                .singleElement()
                .asString()
                .startsWith("is not retried");
    }

    @Test
    void a_record_that_no_node_remembers_is_reported() {
        OneJob job = new OneJob(EACH_MINUTE, false).stop();
        assertThat(job.warnings).isEmpty();
        job.stored = Optional.empty();
        assertThat(job.termAt(61).until(62).warnings).singleElement().asString().startsWith("counts as a new job");
    }

    @Test
    void a_hung_run_of_the_group_does_not_cost_a_line_and_a_write_for_each_tick() {
        OneJob job = new OneJob(rate(1)).succeed().turn(Turn.TAKEN).until(600);
        assertThat(job.logged).hasSizeLessThan(25);
        assertThat(job.writes).isLessThan(25);
        assertThat(job.turn(Turn.FREE).history()).containsExactly("1 SUCCEEDED", "2..599 SKIPPED", "600 RUNNING");
    }

    @Test
    void a_run_that_its_task_has_skipped_is_not_retried_and_no_success() {
        OneJob job = new OneJob(HOURLY.retries(1)).until(3600).end(SKIPPED).until(7000);
        assertThat(job.history()).containsExactly("3600 SKIPPED");
        assertThat(job.record().lastSuccess()).isEmpty();
    }

    @Test
    void a_calendar_may_have_microseconds() {
        Schedule fine = Schedule.calendar(
                "fine",
                after -> EACH_MINUTE.schedule().next(after.minusNanos(5000)).map(tick -> tick.plusNanos(5000)));
        assertThat(new OneJob(every(fine)).until(60).succeed().until(120).started)
                .containsExactly("60", "120");
    }

    @Test
    void a_late_write_of_an_earlier_term_keeps_its_tick_from_beginning_again() {
        OneJob job = new OneJob(EACH_MINUTE);
        job.isStoreSlow = true;
        JobRecord late = job.until(60).unanswered.record();

        job.termAt(61).conflictWith(late).until(119);
        assertThat(job.started).isEmpty();
        assertThat(job.history()).containsExactly("60 LOST");
    }

    @Test
    void a_term_that_is_lost_during_the_write_of_a_beginning_starts_nothing() {
        OneJob job = new OneJob(EACH_MINUTE);
        job.isStoreSlow = true;
        assertThat(job.until(60).lose().answer().started).isEmpty();
    }

    @Test
    void a_term_that_has_met_a_later_one_takes_no_request() {
        OneJob job = new OneJob(EACH_MINUTE);
        job.isStoreSlow = true;
        job.until(60)
                .conflictWith(
                        job.record().by(2, JobRecord.Ending.OPEN, job.record().schedule()));

        assertThat(job.runNow()).isEqualTo(ManualRunAnswer.NOT_HERE);
        assertThat(job.until(200).started).isEmpty();
    }

    @Test
    void a_write_that_conflicts_again_and_again_is_repeated_after_growing_pauses() {
        OneJob job = new OneJob(EACH_MINUTE);
        JobRecord outdated = job.record();
        job.isStoreSlow = true;
        job.until(60);

        List<Long> seconds = new ArrayList<>();
        for (long second = 60; second < 72; second++) {
            for (int round = 0; round < 10 && job.until(second).unanswered != null; round++) {
                seconds.add(second);
                job.conflictInSlowStore(outdated);
            }
        }

        assertThat(seconds).containsExactly(60L, 60L, 61L, 63L, 67L, 71L);
        assertThat(job.started).isEmpty();
        assertThat(job.machine.wantsToBegin()).as("holds up other jobs").isFalse();
        assertThat(job.machine.isAtRest()).isFalse();
        assertThat(job.until(75).answer().started).containsExactly("60");

        job.isStoreSlow = true;
        job.succeed().conflictInSlowStore(outdated);
        assertThat(job.unanswered).as("the write after a single conflict").isNotNull();
    }

    @Test
    void the_pause_after_a_conflict_does_not_grow_if_the_clock_is_set_back() {
        OneJob job = new OneJob(EACH_MINUTE);
        JobRecord outdated = job.record();
        job.isStoreSlow = true;
        job.until(60).conflictInSlowStore(outdated).conflictInSlowStore(outdated);

        assertThat(job.leapTo(30).unanswered).isNull();
        assertThat(job.until(31).unanswered).isNotNull();
    }

    @Test
    void a_retry_that_another_term_has_taken_does_not_begin() {
        OneJob job = new OneJob(HOURLY.retries(1, ofSeconds(10))).until(3600).end(FAILED);
        JobRecord taken = job.record().withRetryAt(millis(3620));
        job.termAt(3601).isStoreSlow = true;

        assertThat(job.until(3610).conflictWith(taken).until(7000).started).containsExactly("3600");
    }

    @Test
    void a_rate_keeps_its_rhythm_after_a_late_tick() {
        OneJob job = new OneJob(rate(100)).succeed().leapTo(110).succeed().until(201);
        assertThat(job.started).containsExactly("1", "101", "201");
    }

    @Test
    void a_job_is_between_runs_only_while_none_is_open_or_asked_for() {
        OneJob job = new OneJob(EACH_MINUTE).until(60);
        assertThat(job.machine.isBetweenRuns()).isFalse();
        assertThat(job.succeed().machine.isBetweenRuns()).isTrue();

        job.turn(Turn.TAKEN).runNow();
        assertThat(job.machine.isBetweenRuns()).isFalse();
    }

    @Test
    void a_clock_that_goes_back_does_not_shorten_the_wait_after_the_record_of_a_later_term() {
        OneJob job = new OneJob(HOURLY).termAt(10, 9, OptionalLong.empty());
        job.termAt(100, 2, OptionalLong.empty()).leapTo(50);

        assertThat(job.until(57).record().term()).isEqualTo(9);
        assertThat(job.until(58).record().term()).isEqualTo(2);
    }

    @Test
    void a_tick_that_was_due_just_before_the_end_of_a_run_is_skipped() {
        OneJob job = new OneJob(EACH_MINUTE).until(60);
        job.machine.ended(FAILED, "", millis(121));

        assertThat(job.leapTo(121).started).containsExactly("60");
    }

    @Test
    void a_changed_calendar_does_not_repeat_a_tick_that_a_faster_clock_has_begun() {
        OneJob job = new OneJob(EACH_MINUTE).until(60).succeed().stop();
        job.spec = every(Schedule.cron("1,3 * * * *"));

        assertThat(job.termAt(55).until(180).started).containsExactly("60", "180");
    }

    @Test
    void a_changed_rate_counts_from_the_last_tick_and_a_delay_from_the_last_end() {
        OneJob job = new OneJob(rate(100)).until(10).succeed().stop();
        job.spec = rate(50);
        job.termAt(20).until(60).succeed().stop();
        job.spec = every(Schedule.fixedDelay(ofSeconds(30)));

        assertThat(job.termAt(70).until(90).started).containsExactly("1", "51", "90");
    }
}
