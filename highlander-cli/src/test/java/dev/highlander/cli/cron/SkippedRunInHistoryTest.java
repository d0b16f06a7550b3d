package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import org.junit.jupiter.api.Test;

/** After a healthy night, the ledger showed a failed start for each machine that had left the job out. */
class SkippedRunInHistoryTest extends PostgresCrontab {
    @Test
    void a_skip_is_no_failure() throws Exception {
        run(0, "--ledger --once-per 12h", RUNS);
        Wrapper skipped = run(0, "--ledger --once-per 12h", RUNS);

        Wrapper history = highlander("history", "--key", "backup");

        assertThat(history.await()).isZero();
        assertThat(history.out().get(1)).contains("  skipped  ");
        assertThat(history.out()).noneMatch(line -> line.contains("fail"));
        assertThat(skipped.err()).noneMatch(line -> line.contains("running sh"));
    }
}
