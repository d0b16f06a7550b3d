package dev.highlander.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeftOutTicksTest {
    private static RunRecord missed(boolean byHand) {
        return new RunRecord(
                Instant.EPOCH,
                Instant.EPOCH,
                1,
                Outcome.MISSED,
                1,
                byHand,
                "a",
                1,
                Optional.empty(),
                Optional.empty(),
                "");
    }

    /** The operator who asked for the run looks for it in the log. */
    @Test
    void a_manual_run_gets_its_own_line_while_scheduled_ones_are_summed_up() {
        try (Agenda agenda = Time.system().agenda("left out")) {
            LeftOutTicks ticks = new LeftOutTicks("report", Time.system(), agenda);
            assertThat(ticks.summarizes(missed(false))).isFalse();

            assertThat(ticks.summarizes(missed(true))).isFalse();
            assertThat(ticks.summarizes(missed(false))).isTrue();
        }
    }
}
