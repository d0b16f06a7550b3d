package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** One success under a clock that was ahead blocked the job until that date. */
class SuccessInTheFutureTest extends Crontab {
    @Test
    void does_not_count_and_is_reported_once() throws Exception {
        Instant ahead = Instant.now().plus(Duration.ofDays(400));
        succeeded(ahead, ahead);

        Wrapper night = run(0, "--once-per 12h --quiet", RUNS);

        assertThat(night.out()).containsExactly("ran");
        assertThat(night.err())
                .singleElement()
                .asString()
                .contains("on web-0 lies in the future, so it does not count");
        assertThat(run(0, "--once-per 1ms --quiet", RUNS).err()).isEmpty();
    }
}
