package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import org.junit.jupiter.api.Test;

/** With {@code --once-per}, each start on a drained machine or behind a hung holder waited for ever, and cron added more. */
class EndlessWaitOfCronTest extends Crontab {
    @Test
    void a_drained_machine_ends_at_once() throws Exception {
        assertThat(highlander("drain", "web-1", "--force").await()).isZero();

        Wrapper night = run(75, "--once-per 12h --quiet", RUNS);

        assertThat(night.out()).isEmpty();
        assertThat(night.toString()).contains("drained", "; ending, since --once-per does not wait");
    }

    @Test
    void the_wait_for_a_hung_holder_ends() throws Exception {
        start("web-0", "--once-per 1ms", HANGS).awaitOut("ran");

        Wrapper night = run(75, "--once-per 1ms --quiet", RUNS);

        assertThat(night.err())
                .singleElement()
                .asString()
                .contains("web-0 holds the key; ending, since --once-per waits no longer", "--time-limit");
    }
}
