package dev.highlander.internal.singleton;

import static dev.highlander.internal.singleton.MachineBench.NEVER;
import static dev.highlander.internal.singleton.MachineBench.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.singleton.HaltReprieve.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HaltReprieveTest {
    private static final long MS = 1_000_000L;

    private final List<Verdict> verdicts = new ArrayList<>();

    /** Looks at that interval from time zero on, and returns the time of the halt. */
    private long haltAt(long leaseEnd, long every, long killedAt) {
        HaltReprieve reprieve = new HaltReprieve(0, leaseEnd, SECOND);
        long now = 0;
        while (!verdicts.contains(Verdict.HALT)) {
            now += every;
            verdicts.add(reprieve.decide(now, now < killedAt ? NEVER : killedAt));
        }
        assertThat(verdicts).containsOnlyOnce(Verdict.WARN);
        return now;
    }

    @Test
    void the_time_counts_from_the_kill_of_this_child() {
        assertThat(haltAt(-SECOND, 5 * MS, 200 * MS)).isEqualTo(250 * MS);
    }

    @Test
    void time_in_which_the_process_does_not_run_is_not_counted() {
        assertThat(haltAt(-SECOND, SECOND, 0)).isEqualTo(10 * SECOND);
    }

    @Test
    void a_kill_that_never_arrives_does_not_prevent_the_halt() {
        assertThat(haltAt(-SECOND, 5 * MS, NEVER)).isEqualTo(SECOND);
    }

    @Test
    void a_slow_machine_does_not_move_a_halt_past_a_lease_that_still_lasts() {
        assertThat(haltAt(900 * MS, 100 * MS, 0)).isEqualTo(500 * MS);
    }

    @Test
    void half_of_the_remaining_lease_counts_from_the_beginning_of_the_reprieve() {
        HaltReprieve reprieve = new HaltReprieve(100 * SECOND, 101 * SECOND, SECOND);
        assertThat(reprieve.decide(100_490 * MS, NEVER)).isEqualTo(Verdict.WARN);
        assertThat(reprieve.decide(100_500 * MS, NEVER)).isEqualTo(Verdict.HALT);
    }
}
