package dev.highlander.cluster.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates two to five nodes with the real protocol, and all faults that the assumptions allow.
 *
 * <p>{@code -Dsim.seeds=N} runs more seeds. {@code -Dsim.seed=N} with {@code -Dsim.mode=quorum|split|calm} shows one.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // The work takes seconds, but machines are busy.
class SimulationTest {
    private static final long SEEDS = Long.getLong("sim.seeds", Boolean.getBoolean("highlander.thorough") ? 300 : 30);

    private int starts;
    private int predecessors;
    private int overlaps;
    private int conflicts;
    private int receipts;
    private int expiries;
    private long longestFree;

    private void run(SimOptions options) {
        for (long seed = 0; seed < SEEDS; seed++) {
            Simulation.Outcome outcome = Simulation.run(seed, options);
            if (outcome.violation() != null) {
                fail("Seed " + seed + ": " + outcome.violation());
            }
            starts += outcome.seen().starts();
            predecessors += outcome.seen().predecessors();
            overlaps += outcome.seen().overlaps();
            conflicts += outcome.seen().conflicts();
            receipts += outcome.seen().receipts();
            expiries += outcome.seen().expiries();
            longestFree = Math.max(longestFree, outcome.seen().longestFree());
        }
        System.out.printf(
                "Simulation: %d seeds, %d starts, %d overlaps, %d conflicts, %d receipts, %d leases ended%n",
                SEEDS, starts, overlaps, conflicts, receipts, expiries);
    }

    @Test
    void with_a_quorum_never_two_run_whatever_goes_wrong_and_one_runs_soon_after() {
        run(SimOptions.withQuorum().withPreviousTokens(random -> new PreviousTokens(true, true)));

        assertThat(predecessors).as("terms know the one before").isGreaterThan(starts / 5);
        assertThat(starts).as("children move about").isGreaterThan((int) (2 * SEEDS));
        assertThat(expiries).as("some outlived their quorum").isGreaterThan((int) SEEDS / 10);
        assertThat(conflicts).isZero();
    }

    /** One settle is normal. It takes longer if a member misses a view. */
    @Test
    @Tag("slow")
    void with_a_quorum_a_node_in_a_crash_loop_keeps_no_key_free_for_longer_than_three_settles() {
        run(SimOptions.withACrashLoop());

        assertThat(longestFree).isBetween(SimWorld.LEASE.settle(), 3 * SimWorld.LEASE.settle());
    }

    /** Without this test, the one above might see nothing. */
    @Test
    @Tag("slow")
    void a_settle_that_restarts_with_each_node_that_comes_or_goes_is_found() {
        run(SimOptions.withACrashLoop().with(SimMutants.restartsTheSettle()));

        assertThat(longestFree).isGreaterThan(3 * SimWorld.LEASE.settle());
    }

    /** Two holders occur only with too many members. Then rule 8 stops both. */
    @Test
    @Tag("slow")
    void with_a_quorum_that_is_too_small_two_holders_are_both_stopped_once_they_meet() {
        run(SimOptions.withQuorum().afterTheFact());

        assertThat(overlaps).as("there were two").isGreaterThan((int) SEEDS / 20);
        assertThat(conflicts).as("and both were stopped").isGreaterThan((int) SEEDS / 25);
    }

    @Test
    void without_a_quorum_one_of_each_is_left_whatever_went_wrong() {
        run(SimOptions.withoutQuorum());

        assertThat(overlaps).as("splits were real").isGreaterThan((int) SEEDS / 10);
        assertThat(conflicts).as("and healed").isGreaterThan((int) SEEDS / 10);
        assertThat(receipts).as("both sides were told").isGreaterThan((int) SEEDS / 10);
    }

    @Test
    void without_a_quorum_never_two_run_while_nodes_come_and_go_and_crash() {
        run(SimOptions.calm().withPreviousTokens(random -> new PreviousTokens(false, true)));

        assertThat(predecessors).as("terms know the one before").isGreaterThan(starts / 3);
        assertThat(starts).isGreaterThan((int) (2 * SEEDS));
        assertThat(conflicts).isZero();
    }

    @Tag("thorough")
    @Test
    void a_previous_token_never_skips_the_term_of_a_member_that_tells_none() {
        run(SimOptions.withQuorum()
                .withPreviousTokens(random -> random.nextInt(3) == 0 ? null : new PreviousTokens(true, true)));

        assertThat(predecessors).isGreaterThan(starts / 10);
    }

    @Test
    @Tag("slow")
    void one_seed_decides_everything() {
        for (long seed = 0; seed < 5; seed++) {
            Simulation.Outcome one = Simulation.trace(seed, SimOptions.withQuorum());
            Simulation.Outcome other = Simulation.trace(seed, SimOptions.withQuorum());

            assertThat(other.timeline()).isEqualTo(one.timeline());
            assertThat(Simulation.run(seed, SimOptions.withQuorum()).events()).isEqualTo(one.events());
        }
    }

    @Test
    @Tag("on-request")
    void one_seed_is_shown() {
        Long seed = Long.getLong("sim.seed");
        assumeTrue(seed != null, "with -Dsim.seed=N");
        SimOptions options = switch (System.getProperty("sim.mode", "quorum")) {
            case "split" -> SimOptions.withoutQuorum();
            case "calm" -> SimOptions.calm().withPreviousTokens(random -> new PreviousTokens(false, true));
            default -> SimOptions.withQuorum().withPreviousTokens(random -> new PreviousTokens(true, true));
        };
        Simulation.Outcome outcome = Simulation.trace(seed, options);
        System.out.println(String.join("\n", outcome.timeline()));
        assertThat(outcome.violation()).isNull();
    }
}
