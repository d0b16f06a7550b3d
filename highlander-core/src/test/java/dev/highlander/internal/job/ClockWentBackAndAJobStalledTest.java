package dev.highlander.internal.job;

import static dev.highlander.internal.job.OneJob.EACH_MINUTE;
import static dev.highlander.internal.job.OneJob.HOURLY;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Waits of the machine were points of the wall clock, so they grew when that clock was corrected. */
class ClockWentBackAndAJobStalledTest {
    @Test
    void the_wait_for_other_nodes_keeps_its_length() {
        OneJob job = new OneJob(EACH_MINUTE, false).termAt(864_000).leapTo(10).until(11);
        assertThat(job.record().term()).isEqualTo(2);
    }

    @Test
    void a_request_does_not_wait_for_its_own_time_to_come_again() {
        OneJob job = new OneJob(HOURLY).turn(Turn.TAKEN).leapTo(864_030);
        job.runNow();
        assertThat(job.leapTo(10).turn(Turn.FREE).started).containsExactly("864030 by hand");
    }
}
