package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.SimJudge;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The real protocol in a world of faults: never two copies, and tokens that rise. */
final class SimulationTest {
    private static final boolean LONG = "long".equals(System.getProperty("highlander.drills"));

    @Test
    void never_two_copies_and_tokens_rise() {
        run(Long.getLong("sim.seed", 1), Integer.getInteger("sim.seeds", 150));
    }

    @Test
    @Tag("thorough")
    void never_two_copies_and_tokens_rise_in_many_more_worlds() {
        run(1_000_000, LONG ? 2_500 : 300);
    }

    /** {@code -Dsim.seed=7 -Dsim.seeds=1 -Dsim.trace=true} shows one world. */
    private static void run(long first, int count) {
        int terms = 0;
        int named = 0;
        for (long seed = first; seed < first + count; seed++) {
            SimJudge judge = new SimWorld(seed, new Mistakes(), TableRules::new).run(60);
            assertThat(judge.violation()).as("seed %s", seed).isEmpty();
            assertThat(judge.idle())
                    .as("keys that nobody runs in the end, seed %s", seed)
                    .isEmpty();
            assertThat(judge.wrongPrevious()).as("seed %s", seed).isEmpty();
            terms += judge.starts();
            named += judge.named();
        }
        assertThat(terms).as("terms in all worlds").isGreaterThan(2 * count);
        assertThat(named).as("terms that know the one before").isGreaterThan(terms / 4);
    }
}
