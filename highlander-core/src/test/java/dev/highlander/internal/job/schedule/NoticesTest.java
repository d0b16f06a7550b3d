package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.schedule.OneJob.EACH_MINUTE;
import static dev.highlander.internal.job.schedule.OneJob.HOURLY;
import static dev.highlander.job.RunRecord.Outcome.FAILED;
import static dev.highlander.job.RunRecord.Outcome.LOST;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.Notice;
import dev.highlander.internal.job.record.Notices;
import dev.highlander.internal.job.record.RunId;
import dev.highlander.internal.job.record.Ticks;
import java.time.Instant;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class NoticesTest {
    @Test
    void only_the_last_try_is_given_up_even_if_the_nodes_change() {
        OneJob job = new OneJob(EACH_MINUTE.retries(1, ofSeconds(10)));
        job.until(60).end(FAILED).stop().termAt(62).until(70).end(FAILED).termAt(80);
        job.until(120).end(FAILED).until(130).succeed().termAt(140);

        assertThat(job.noticed)
                .containsExactly("60 FAILED", "60 try 2 FAILED given up", "120 FAILED", "120 try 2 SUCCEEDED");
    }

    @Test
    void a_try_is_given_up_when_the_next_tick_displaces_its_retry() {
        OneJob job = new OneJob(EACH_MINUTE.retries(1, ofSeconds(90)));
        job.until(60).end(FAILED).termAt(70).runNow();
        job.end(FAILED).until(120).succeed();

        assertThat(job.noticed)
                .containsExactly("60 FAILED", "70 by hand FAILED given up", "60 given up", "120 SUCCEEDED");
    }

    @Test
    void an_outcome_that_its_node_could_not_write_is_left_to_the_successor() {
        OneJob job = new OneJob(EACH_MINUTE).until(60);
        job.isStoreSlow = true;
        job.lose().end(LOST).termAt(80);
        assertThat(job.noticed).isEmpty();

        assertThat(job.answer().termAt(90).noticed).containsExactly("60 LOST given up");
    }

    @Test
    void a_run_that_has_timed_out_gets_its_notice_at_its_end() {
        OneJob job = new OneJob(EACH_MINUTE).until(60).timeOut();
        assertThat(job.noticed).isEmpty();

        assertThat(job.end(LOST).noticed).containsExactly("60 TIMED_OUT given up");
    }

    @Test
    void a_run_that_an_operator_has_stopped_has_no_try_left() {
        OneJob job = new OneJob(EACH_MINUTE.retries(1)).until(60).stopRun().end(LOST);

        assertThat(job.noticed).containsExactly("60 LOST given up");
    }

    @Test
    void missed_ticks_count_once_although_they_share_an_entry_and_a_pause_is_no_failure() {
        OneJob job = new OneJob(HOURLY).termAt(7300).leapTo(10900).pause().termAt(14500);

        assertThat(job.noticed).containsExactly("3600..7200 MISSED given up", "10800 MISSED given up", "14400 SKIPPED");
    }

    @Test
    void a_write_without_an_answer_is_noticed_later_and_one_that_the_store_has_lost_is_not_noticed_again() {
        OneJob job = new OneJob(EACH_MINUTE).until(60);
        JobRecord open = job.record();
        Notices notices = new Notices(new Ticks(EACH_MINUTE.schedule()), Instant.EPOCH);
        assertThat(notices.written(open)).isEmpty();

        notices.found(job.end(FAILED).record());
        assertThat(notices.written(job.termAt(70).record())).singleElement().matches(Notice::isGivenUp);
        notices.found(open);
        assertThat(notices.written(job.record())).isEmpty();
    }

    @Test
    void a_late_answer_to_an_earlier_write_does_not_give_up_a_try_that_was_noticed_without_its_record() {
        OneJob job = new OneJob(EACH_MINUTE.retries(1, ofSeconds(10))).until(60);
        JobRecord open = job.record();
        Notices notices = new Notices(new Ticks(EACH_MINUTE.schedule()), Instant.EPOCH);

        assertThat(notices.unwritten(
                        RunId.of(open.open().orElseThrow()), job.end(FAILED).record()))
                .isPresent();
        assertThat(notices.written(open)).isEmpty();
        assertThat(notices.written(job.record())).isEmpty();
    }

    @Test
    void an_unknown_tick_gets_a_notice_unless_the_job_is_new() {
        assertThat(new OneJob(EACH_MINUTE).termAt(70, 3, OptionalLong.of(2)).noticed)
                .isEmpty();
        assertThat(new OneJob(EACH_MINUTE).until(60).succeed().termAt(130, 3, OptionalLong.of(2)).noticed)
                .endsWith("120 UNKNOWN");
    }
}
