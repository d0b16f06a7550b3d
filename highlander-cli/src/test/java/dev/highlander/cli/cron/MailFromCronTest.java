package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import org.junit.jupiter.api.Test;

/** Cron mails whatever a job writes, and every machine wrote some lines every night. */
class MailFromCronTest extends Crontab {
    @Test
    void a_healthy_night_is_silent_and_a_failure_is_not() throws Exception {
        assertThat(run(3, "--once-per 12h --quiet", "exit 3").err())
                .containsExactly("highlander: backup: sh ended with status 3; the key is released");

        Wrapper runs = start("web-2", "--once-per 12h --quiet", HANGS);
        runs.awaitOut("ran");
        assertThat(run(75, "--if-free --quiet", RUNS).err()).isEmpty();
        runs.write("go\n");
        assertThat(runs.await()).isZero();
        assertThat(runs.err()).isEmpty();

        Wrapper skipped = run(0, "--once-per 12h --quiet", RUNS);
        assertThat(skipped.out()).isEmpty();
        assertThat(skipped.err()).isEmpty();
    }
}
