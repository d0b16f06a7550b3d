package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.job.RunRecord;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** With a time of a whole period, a run that had begun late took the next night's run away. So did a run by hand. */
class OncePerEqualsThePeriodTest extends Crontab {
    @Test
    void a_night_has_its_run_after_a_short_day_and_a_late_start() throws Exception {
        Instant tick = Instant.now().minus(Duration.ofHours(23));
        succeeded(tick, tick.plus(Duration.ofHours(3)));

        assertThat(run(0, "--once-per 24h", RUNS).out()).containsExactly("ran");
    }

    @Test
    void a_run_by_hand_replaces_no_scheduled_run() throws Exception {
        Instant tick = Instant.now().minus(Duration.ofDays(1));
        succeeded(tick, tick);
        run(0, "--if-free", RUNS);

        assertThat(run(0, "--once-per 12h", RUNS).out()).containsExactly("ran");
        assertThat(record().history()).extracting(RunRecord::byHand).containsExactly(false, true, false);
    }
}
