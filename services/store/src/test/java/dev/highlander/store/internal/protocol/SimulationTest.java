package dev.highlander.store.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The real protocol in a world of faults: never two copies, tokens rise, and all keys run again in time. */
final class SimulationTest {
    private static final boolean LONG = "long".equals(System.getProperty("highlander.drills"));
    private static final boolean THOROUGH = Boolean.getBoolean("highlander.thorough");
    private static final int SEEDS = LONG ? 3_000 : THOROUGH ? 100 : 10;

    @Test
    void never_two_copies_and_each_key_runs_again() {
        run(Long.getLong("sim.seed", 1), Integer.getInteger("sim.seeds", SEEDS), Set.of());
    }

    @Test
    @Tag("thorough")
    void a_replica_that_returns_to_a_deposed_primary_makes_no_second_copy() {
        run(1, LONG ? 500 : 15, Set.of(Fault.FAILOVER, Fault.REPLICA_RETURNS));
    }

    @Test
    void a_certificate_frees_a_key_at_once_and_makes_no_second_copy() {
        int count = LONG ? 500 : THOROUGH ? 8 : 2;
        run(1, count, Set.of(Fault.CERTIFICATES, Fault.KILL, Fault.WITHDRAW, Fault.LATE_WRITES, Fault.EDIT_KEY));
        run(1, count, Set.of(Fault.CERTIFICATES, Fault.KILL, Fault.KILL_GUARD, Fault.FAILOVER));
    }

    /** Faults also strike right after a write to a key, so holders die while they take their keys back. */
    @Test
    void a_key_that_is_taken_back_makes_no_second_copy() {
        int count = LONG ? 500 : THOROUGH ? 8 : 2;
        run(1, count, Set.of(Fault.OUTAGE, Fault.DELETE_ALL, Fault.KILL, Fault.CERTIFICATES, Fault.LATE_WRITES));
        run(1, count, Set.of(Fault.OUTAGE, Fault.FAILOVER, Fault.FREEZE, Fault.STOP_ON_OUTAGE));
    }

    @Test
    @Tag("slow")
    void a_batch_that_is_late_or_torn_makes_no_second_copy() {
        int count = LONG ? 500 : THOROUGH ? 8 : 2;
        run(1, count, Set.of(Fault.BATCHES, Fault.OUTAGE, Fault.DELETE_ALL, Fault.KILL, Fault.LATE_WRITES));
        run(1, count, Set.of(Fault.BATCHES, Fault.FAILOVER, Fault.REPLICA_RETURNS, Fault.STOP_ON_OUTAGE));
    }

    @Test
    void a_lost_key_waits_for_the_leases_of_its_namespace_and_for_no_others() {
        run(
                1,
                LONG ? 500 : THOROUGH ? 8 : 2,
                Set.of(Fault.NEIGHBOUR, Fault.DIFFERENT_LEASES, Fault.OUTAGE, Fault.DELETE_ALL, Fault.CUT));
    }

    @Test
    void a_hold_that_outlasts_its_lease_leaves_no_proof_of_its_end() {
        int count = LONG ? 500 : THOROUGH ? 8 : 2;
        run(1, count, Set.of(Fault.OUTLAST, Fault.CUT, Fault.CLOSE, Fault.CERTIFICATES, Fault.KILL, Fault.DELETE_ALL));
    }

    @Test
    @Tag("slow")
    void a_view_by_polling_makes_no_second_copy() {
        int count = LONG ? 500 : THOROUGH ? 8 : 2;
        run(1, count, Mutant.KEYS_BEFORE_LIVES.faults);
        run(1, count, Mutant.POLL_MISSES_EDITS.faults);
        run(1, count, Mutant.HEARTBEAT_OF_ANOTHER_VIEW.faults);
        run(
                1,
                count,
                Set.of(
                        Fault.POLLING,
                        Fault.OLD_VIEWS,
                        Fault.DIFFERENT_LEASES,
                        Fault.DELETE_KEY,
                        Fault.CLOSE,
                        Fault.TEXTS));
    }

    @Test
    @Tag("thorough")
    void a_forgotten_key_returns_with_one_copy_and_a_greater_token() {
        int count = LONG ? 500 : 16;
        for (Mutant mutant : Set.of(
                Mutant.FORGET_IGNORES_OWN_CLOCK, Mutant.FORGET_IGNORES_OTHER_CLOCKS, Mutant.FORGET_UNCONDITIONAL)) {
            run(mutant.seed, count, mutant.faults);
        }
        run(1, count, Set.of(Fault.FORGET, Fault.LATE_WRITES, Fault.OUTLAST, Fault.CUT, Fault.DIFFERENT_LEASES));
        run(1, count, Set.of(Fault.FORGET, Fault.POLLING, Fault.OLD_VIEWS, Fault.KILL, Fault.CERTIFICATES));
        run(1, count, Set.of(Fault.FORGET, Fault.FAILOVER, Fault.WITHDRAW, Fault.STOP_ON_OUTAGE));
    }

    /** A node that believed the lease in an edited run could end a living holder after a millisecond. */
    @Test
    @Tag("slow")
    void an_edit_of_a_run_shortens_no_wait() {
        run(6, 5, Set.of(Fault.EDIT_RUN));
    }

    /** {@code -Dsim.seed=7 -Dsim.seeds=1 -Dsim.trace=true} shows one world. */
    private static void run(long first, int count, Set<Fault> faults) {
        int terms = 0;
        int forgotten = 0;
        for (long seed = first; seed < first + count; seed++) {
            SimWorld world = new SimWorld(seed, faults, Set.of()).storm();
            new SimRecovery(world).check();
            assertThat(world.judge.violation()).as("seed %s", seed).isEmpty();
            if (!world.has(Fault.RESTORE)) { // a backup names an older term
                assertThat(world.judge.wrongPrevious()).as("seed %s", seed).isEmpty();
            }
            terms += world.judge.starts();
            forgotten += world.forgotten;
        }
        assertThat(forgotten > 0).as("a key was forgotten").isEqualTo(faults.contains(Fault.FORGET));
        assertThat(terms).as("terms in all worlds").isGreaterThan(3 * count);
    }
}
