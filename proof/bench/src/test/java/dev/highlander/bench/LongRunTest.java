package dev.highlander.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.bench.TickCount.Run;
import java.util.List;
import org.junit.jupiter.api.Test;

class LongRunTest {
    private static final Run FINISHED = new Run(0, 0, 0, 80_000, true);

    @Test
    void a_killed_run_is_unfinished_and_the_wait_counts_from_the_fault() {
        assertThat(cells(unfinished(0, 5_000), unfinished(240_000, 241_000)))
                .containsExactly("no", "none", "235.0 s", "60.0 s");
    }

    @Test
    void an_overlap_lasts_until_either_run_ends() {
        assertThat(cells(FINISHED, unfinished(70_000, 150_000))).startsWith("yes", "10.0 s");
        assertThat(cells(FINISHED, unfinished(70_000, 72_000))).startsWith("yes", "2.0 s");
    }

    @Test
    void a_job_that_does_not_run_again_gets_no_time() {
        assertThat(cells(FINISHED)).containsExactly("yes", "none", "no next run", "–");
    }

    private static Run unfinished(long began, long lastStep) {
        return new Run(0, 0, began, lastStep, false);
    }

    private static List<String> cells(Run... runs) {
        return LongRun.cells(List.of(runs), 5_000, 180_000);
    }
}
