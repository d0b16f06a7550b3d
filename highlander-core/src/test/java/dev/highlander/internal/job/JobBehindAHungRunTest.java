package dev.highlander.internal.job;

import static dev.highlander.internal.job.OneJob.EACH_MINUTE;
import static dev.highlander.internal.job.OneJob.millis;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A run of a nightly job hung, and no job of its group was overdue: each skipped tick moved their next one forward. */
class JobBehindAHungRunTest {
    private static final long SLACK = 100_000;

    @Test
    void a_job_that_waits_for_its_group_is_overdue_until_it_has_run() {
        OneJob job = new OneJob(EACH_MINUTE).turn(Turn.TAKEN).until(150);
        assertThat(job.record().isOverdue(millis(150), SLACK)).isFalse();

        job.until(600);
        assertThat(job.record().isOverdue(millis(600), SLACK)).isTrue();

        job.turn(Turn.FREE).succeed().until(610);
        assertThat(job.record().isOverdue(millis(610), SLACK)).isFalse();
    }
}
