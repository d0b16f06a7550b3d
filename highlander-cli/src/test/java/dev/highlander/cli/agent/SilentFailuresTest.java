package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.Notice;
import dev.highlander.job.RunRecord;
import java.time.Duration;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class SilentFailuresTest {
    private final SilentFailures silent = new SilentFailures(ZoneOffset.UTC);

    private static Notice failure(int hour, int status) {
        long at = Duration.ofHours(hour).toMillis();
        RunRecord run = Entries.begun(at, 1, false, "a", 1, at, "");
        return new Notice(Entries.ended(run, RunRecord.Outcome.FAILED, at, "exit status " + status), true, true);
    }

    @Test
    void each_status_is_mailed_once_a_day_even_if_that_day_had_only_23_hours() {
        silent.mailed(failure(2, 1), () -> true);

        assertThat(silent.leavesOut(failure(23, 1))).isTrue();
        assertThat(silent.leavesOut(failure(23, 2))).isFalse();
        assertThat(silent.leavesOut(failure(25, 1))).isFalse();
        assertThat(silent.remark(failure(25, 1))).contains(" 1 ");
    }

    @Test
    void neither_an_unsent_mail_nor_one_that_promises_a_retry_stands_in_for_a_last_failure() {
        silent.mailed(failure(2, 1), () -> false);
        silent.mailed(new Notice(failure(2, 1).entry(), true, false), () -> true);

        assertThat(silent.leavesOut(failure(3, 1))).isFalse();
    }
}
