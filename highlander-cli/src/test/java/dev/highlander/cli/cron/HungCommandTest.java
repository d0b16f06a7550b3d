package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import org.junit.jupiter.api.Test;

/** A command that hung kept its key for ever, and no machine ran the job again. */
class HungCommandTest extends Crontab {
    @Test
    void is_stopped_at_its_time_limit_and_has_failed_whatever_its_status() throws Exception {
        Wrapper night = run(124, "--once-per 12h --time-limit 1s --quiet", "trap 'exit 0' TERM; read go");

        assertThat(night.err())
                .containsExactly(
                        "highlander: backup: sh has reached its time limit of 1 s: stopping it",
                        "highlander: backup: sh was stopped at its time limit of 1 s; the key is released");
        assertThat(record().history()).extracting(RunRecord::outcome).containsExactly(Outcome.TIMED_OUT);
        assertThat(record().lastSuccess()).isEmpty();
    }

    @Test
    void is_recorded_as_lost_if_its_process_is_killed() throws Exception {
        Wrapper killed = start("web-0", "--once-per 12h", HANGS);
        killed.awaitOut("ran");
        assertThat(record().history()).extracting(RunRecord::outcome).containsExactly(Outcome.RUNNING);

        killed.kill();

        assertThat(run(0, "--once-per 12h", RUNS).out()).containsExactly("ran");
        assertThat(record().history()).extracting(RunRecord::outcome).containsExactly(Outcome.SUCCEEDED, Outcome.LOST);
    }
}
