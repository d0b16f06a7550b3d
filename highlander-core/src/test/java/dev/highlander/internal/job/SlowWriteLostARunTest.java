package dev.highlander.internal.job;

import static dev.highlander.internal.job.OneJob.HOURLY;
import static dev.highlander.internal.job.OneJob.every;
import static dev.highlander.internal.job.OneJob.rate;
import static dev.highlander.job.RunRecord.Outcome.FAILED;
import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.job.JobSpec.Overlap;
import dev.highlander.job.Schedule;
import org.junit.jupiter.api.Test;

/** A slow write cost runs that were not too late, and made a tick that had run a missed one. */
class SlowWriteLostARunTest {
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
    void a_retry_that_is_too_late_does_not_turn_its_tick_into_a_missed_one() {
        OneJob job = new OneJob(HOURLY.retries(1)).until(3600).end(FAILED);
        job.isStoreSlow = true;
        assertThat(job.until(4000).answer().history()).containsExactly("3600 FAILED");
        assertThat(job.warnings).singleElement().asString().startsWith("is not retried");
    }
}
