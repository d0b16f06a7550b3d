package dev.highlander.internal.job;

import static dev.highlander.internal.job.OneJob.EACH_MINUTE;
import static dev.highlander.internal.job.OneJob.HOURLY;
import static dev.highlander.internal.job.OneJob.rate;
import static dev.highlander.job.RunRecord.Outcome.FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The log of a job said too much, too little, or what was not true. */
class WrongLogOfAJobTest {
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
    void a_retry_is_not_dropped_in_silence_when_its_run_has_left_the_history() {
        OneJob job = new OneJob(HOURLY.retries(1)).until(3600).end(FAILED);
        for (int i = 0; i < JobRecord.MOST_ENTRIES; i++) {
            job.runNow();
            job.succeed();
        }
        assertThat(job.until(3700).warnings).singleElement().asString().startsWith("is not retried");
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
}
