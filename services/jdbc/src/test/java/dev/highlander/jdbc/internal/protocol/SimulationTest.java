package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.Seeds;
import dev.highlander.explore.SimJudge;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real protocol in a world of faults: never two copies, and tokens that rise. */
final class SimulationTest {

    @Test
    void never_two_copies_and_tokens_rise() {
        run(Long.getLong("sim.seed", 1), Integer.getInteger("sim.seeds", Seeds.count(450, 2_650)), false, 0);
    }

    @Test
    @Tag("slow")
    void never_two_copies_with_certificates_of_death() {
        run(Long.getLong("sim.seed", 1), Integer.getInteger("sim.seeds", Seeds.count(300, 2_600)), true, 0);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "0.5, false", "0.5, true"})
    @Tag("slow")
    void never_two_copies_with_portable_nodes(double share, boolean listens) {
        run(Long.getLong("sim.seed", 1), Integer.getInteger("sim.seeds", Seeds.count(100, 600)), listens, share);
    }

    @Test
    @Tag("slow")
    void never_two_copies_if_a_person_deletes_rows() {
        for (long seed = 1; seed <= Seeds.count(100, 600); seed++) {
            deleteRows(seed);
        }
    }

    /** In this world the tokens are above the clocks, and a node that has missed two deleted terms writes a lower one. */
    @Test
    void a_life_repeats_no_token_after_a_deletion() {
        deleteRows(330);
    }

    private static void deleteRows(long seed) {
        SimWorld world = new SimWorld(seed, new Mistakes(), TableRules::new, seed % 2 == 0);
        SimJudge judge = world.portable(seed % 3 / 2.0).deleting().run(60);
        assertThat(judge.violation()).as("seed %s", seed).isEmpty();
        assertThat(judge.idle()).as("seed %s", seed).isEmpty();
        assertThat(judge.wrongPrevious()).as("seed %s", seed).isEmpty();
    }

    /** {@code -Dsim.seed=7 -Dsim.seeds=1 -Dsim.trace=true} shows one world. */
    private static void run(long first, int count, boolean listens, double portableShare) {
        int terms = 0;
        int named = 0;
        int certified = 0;
        for (long seed = first; seed < first + count; seed++) {
            SimWorld world = new SimWorld(seed, new Mistakes(), TableRules::new, listens).portable(portableShare);
            SimJudge judge = (seed % 3 == 0 ? world.outlasting() : world).run(60);
            certified += world.certified();
            assertThat(judge.violation()).as("seed %s", seed).isEmpty();
            assertThat(judge.idle())
                    .as("keys that nobody runs in the end, seed %s", seed)
                    .isEmpty();
            assertThat(judge.wrongPrevious()).as("seed %s", seed).isEmpty();
            assertThat(world.needlessStops()).as("seed %s", seed).isEmpty();
            terms += judge.starts();
            named += judge.named();
        }
        assertThat(terms).as("terms in all worlds").isGreaterThan(2 * count);
        assertThat(named).as("terms that know the one before").isGreaterThan(terms / 4);
        if (listens) {
            assertThat(certified).as("terms that a certificate has freed").isGreaterThan(count / 2);
        }
    }
}
