package dev.highlander.internal.job;

import static dev.highlander.internal.job.OneJob.EACH_MINUTE;
import static dev.highlander.internal.job.OneJob.HOURLY;
import static dev.highlander.internal.job.OneJob.rate;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A tick that had waited for another run was charged with that time. */
class WaitingTickWasLostTest {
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
        OneJob job = new OneJob(rate(3600)).until(3900).stop().succeed().termAt(3926);
        assertThat(job.history()).containsExactly("1 SUCCEEDED", "3601 MISSED");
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
}
