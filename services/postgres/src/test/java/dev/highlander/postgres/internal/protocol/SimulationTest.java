package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.explore.Seeds;
import dev.highlander.lock.Key;
import dev.highlander.postgres.internal.protocol.SimKeeping.Kept;
import dev.highlander.postgres.internal.protocol.SimOptions.Beyond;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Two to four nodes with the real core and the real protocol, in a world where all goes wrong that the assumptions allow.
 *
 * <p>{@code -Dsim.seeds=N} runs more seeds, {@code -Dsim.first=N} others, and {@code -Dsim.seed=N} shows one; with
 * {@code -Dsim.only=f3,node-1@7} nothing else goes wrong in it.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // of work alone, seconds; but machines are busy
class SimulationTest {
    private static final long FIRST = Long.getLong("sim.first", 0);
    private static final long SEEDS = Long.getLong("sim.seeds", Seeds.count(4_500, 15_000));
    private static final SimOptions OPTIONS = SimOptions.real().announcing();

    @Test
    void never_two_run_whatever_goes_wrong_and_one_runs_soon_after() {
        assumeTrue(System.getProperty("sim.seed") == null, "one seed is shown instead");
        SimTotals totals = new SimTotals();
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            Simulation.Outcome outcome = Simulation.run(seed, OPTIONS.forSeed(seed), totals.cells());
            if (outcome.violation() != null) {
                fail(SimShrinker.shrink(seed, OPTIONS.forSeed(seed)).account());
            }
            totals.add(outcome);
        }
        System.out.println("Simulation: " + totals.text());
        System.out.println("Bound: " + Simulation.BOUND.text());
        System.out.println(totals.cells().table());

        assertThat(totals.starts()).as("children move about").isGreaterThan(2 * SEEDS);
        assertThat(totals.restarts()).as("some are restarted under their term").isGreaterThan(SEEDS / 100);
        assertThat(totals.strays())
                .as("some were frozen for longer than their lease")
                .isPositive();
        assertThat(totals.cells().byKind().values())
                .as("each kind of fault has struck")
                .allMatch(count -> count > 0);
    }

    @Test
    @Tag("on-request")
    void one_seed_is_shown() {
        Long seed = Long.getLong("sim.seed");
        assumeTrue(seed != null, "with -Dsim.seed=N");
        String only = System.getProperty("sim.only");
        SimOptions all = OPTIONS.forSeed(seed);
        SimOptions options = only == null ? all : all.only(new HashSet<>(Arrays.asList(only.split(",", -1))));
        Simulation.Outcome outcome = Simulation.trace(seed, options);
        System.out.println(String.join("\n", outcome.timeline()));
        if (outcome.violation() != null) {
            fail(SimShrinker.shrink(seed, options).account());
        }
    }

    /** Many processes die in the middle of a stop, so a long search would fill the heap with their worlds. */
    @Test
    @Tag("thorough")
    void a_finished_run_leaves_nothing_in_memory() {
        List<WeakReference<SimOptions>> runs =
                LongStream.range(0, 50).mapToObj(SimulationTest::finishedRun).toList();

        await().atMost(1, TimeUnit.MINUTES).until(() -> {
            System.gc();
            return runs.stream().allMatch(run -> run.refersTo(null));
        });
    }

    /** Each node of the run refers to these options. */
    private static WeakReference<SimOptions> finishedRun(long seed) {
        SimOptions options = OPTIONS.takingBack();
        Simulation.run(seed, options);
        return new WeakReference<>(options);
    }

    @Test
    @Tag("thorough")
    void one_seed_decides_everything() {
        for (long seed = 0; seed < 20; seed++) {
            Simulation.Outcome one = Simulation.trace(seed, OPTIONS);
            Simulation.Outcome other = Simulation.trace(seed, OPTIONS);

            assertThat(other).isEqualTo(one);
            assertThat(Simulation.run(seed, OPTIONS).events())
                    .as("a look at it changes nothing")
                    .isEqualTo(one.events());
            assertThat(Simulation.trace(seed, OPTIONS.only(one.struck().keySet()))
                            .timeline())
                    .as("what went wrong is known by name")
                    .isEqualTo(one.timeline());
        }
    }

    /** Nobody has read the wall clock by then, so that reading is overdue when the process resumes. */
    @Test
    void a_process_that_is_frozen_right_after_a_suspend_is_still_waking_when_it_resumes() {
        for (long seed : new long[] {1_030_987, 2_051_573}) {
            assertThat(Simulation.run(seed, SimOptions.real().kept(Kept.NEVER)).violation())
                    .isNull();
        }
    }

    /** A promotion may lose the whole ledger, and the rest may be moved before a node has created the ledger again. */
    @Test
    void a_ledger_is_there_when_it_is_moved() {
        assertThat(Simulation.run(1_162_087, SimOptions.real()).violation()).isNull();
    }

    // Where an assumption does not hold, the promise can't: if nothing is found here the simulation is blind.

    /** What the settle allows for is 10 %. */
    @Test
    @Tag("thorough")
    void clocks_that_differ_beyond_the_assumption_are_found_out() {
        assertThat(firstViolation(SimOptions.real().drift(0.4), 3000))
                .containsAnyOf("outlives its lease", "two run", "a term was announced");
    }

    /** Every child is assumed to be down in time, or its process. */
    @Test
    @Tag("thorough")
    void children_that_outlive_their_lease_are_found_out() {
        assertThat(firstViolation(SimOptions.real().whenStuck(WhenStuck.REPORT), 1000))
                .contains("outlives its lease");
    }

    /** The one before is assumed to confirm nothing once a standby was promoted. */
    @Test
    @Tag("thorough")
    void two_primaries_are_found_out() {
        assertThat(firstViolation(SimOptions.real().beyond(Beyond.TWO_PRIMARIES), 3000))
                .isNotNull();
    }

    /** What the server says is committed is assumed to survive its crash. */
    @Test
    @Tag("thorough")
    void commits_that_are_lost_are_found_out() {
        assertThat(firstViolation(SimOptions.real().beyond(Beyond.LOST_COMMITS), 3000))
                .contains("the token went");
    }

    /** A pause is assumed to show on one of the machine's clocks. */
    @Test
    @Tag("thorough")
    void suspends_that_no_clock_shows_are_found_out() {
        assertThat(firstViolation(SimOptions.real().beyond(Beyond.UNSEEN_SUSPENDS), 3000))
                .isNotNull();
    }

    private static String firstViolation(SimOptions options, int seeds) {
        for (long seed = 0; seed < seeds; seed++) {
            String violation = Simulation.run(seed, options.kept(Kept.NEVER)).violation();
            if (violation != null) {
                System.out.printf(Locale.ROOT, "Beyond the assumptions, found with seed %d: %s%n", seed, violation);
                return violation;
            }
        }
        return null;
    }

    /** If dead simulated processes left their singletons on this JVM's list of open ones, a long soak would run out of heap. */
    @Test
    void no_singleton_of_a_simulated_process_is_open_afterwards() {
        for (long seed = 1; seed <= 20; seed++) {
            Simulation.run(seed, SimOptions.real(), new SimCells());
        }

        assertThat(LongStream.range(0, 10).mapToObj(Key::number).flatMap(key -> Highlander.find(key).stream()))
                .isEmpty();
    }
}
