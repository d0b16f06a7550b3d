package dev.highlander.internal.job;

import static dev.highlander.internal.job.OneJob.EACH_MINUTE;
import static dev.highlander.internal.job.OneJob.millis;
import static dev.highlander.job.RunRecord.Outcome.LOST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.JobRecord.Ending;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** A node went on deciding and writing when it could no longer know that it had the key. */
class FormerHolderWroteOnTest {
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
