package dev.highlander.internal.request;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.request.StandstillSim.Mode;
import dev.highlander.internal.request.StandstillSim.Parts;
import dev.highlander.internal.shared.Gossip;
import dev.highlander.internal.shared.GossipMutants;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Pauses and drains converge under faults, and stop doing so if any rule is dropped. */
@Tag("slow")
class StandstillSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("standstill.seeds", Boolean.getBoolean("highlander.thorough") ? 62 : 6);
    private static final int SEEDS_FOR_A_MUTANT = 300;

    /** The seed that finds a mutant, unless it is 0. The search begins there, and then tries all others. */
    private static final Map<Enum<?>, Integer> FIRST_SEEDS = Map.ofEntries(
            entry(GossipMutants.LAST_HEARD_WINS, 37),
            entry(GossipMutants.ORDERS_BY_ID_ALONE, 8),
            entry(GossipMutants.ORDERS_BY_VERSION_ALONE, 71),
            entry(GossipMutants.ORDERS_BY_WALL_CLOCK, 7),
            entry(GossipMutants.SENDS_NO_DIGESTS, 41),
            entry(GossipMutants.SPEAKS_IN_EACH_ROUND, 1),
            entry(GossipMutants.TRUSTS_THE_FASTEST_ANSWER, 2),
            entry(StandstillMutants.READS_ONLY_WHEN_ASKED, 37),
            entry(StandstillMutants.LETS_A_TEXT_END_A_STORED_STANDSTILL, 5),
            entry(StandstillMutants.OBEYS_ONLY_THE_STORE, 3),
            entry(StandstillMutants.KEEPS_WHAT_THE_STORE_HAS_REPLACED, 28),
            entry(StandstillMutants.BELIEVES_A_CLAIM_DESPITE_A_READ, 25),
            entry(StandstillMutants.REFUTES_NO_CLAIM, 14));

    @TestFactory
    Stream<DynamicTest> all_nodes_obey_the_latest_request() {
        return Stream.of(Mode.values())
                .map(mode -> DynamicTest.dynamicTest(mode.name(), () -> {
                    int seeds = seeds(mode);
                    long longest = 0;
                    for (int seed = 0; seed < seeds; seed++) {
                        longest = Math.max(longest, new StandstillSim(mode, seed, new Parts() {}).run());
                    }
                    System.out.println(mode + ": " + seeds + " runs, the last change came "
                            + longest / SimulatedNodes.MILLI + " ms after the last fault");
                }));
    }

    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> each_mutant_of_the_machine_is_found() {
        return Stream.of(StandstillMutants.values()).map(mutant -> search(mutant, mutant.mode(), mutant));
    }

    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> each_mutant_of_the_gossip_is_found() {
        return Stream.of(GossipMutants.values())
                .map(mutant -> search(mutant, modeFor(mutant), new Parts() {
                    @Override
                    public Gossip gossip(String id) {
                        return mutant.make(id, StandstillRecords::isSpent);
                    }
                }));
    }

    private static int seeds(Mode mode) {
        return mode == Mode.CROWD ? Math.max(1, SEEDS / 30) : SEEDS;
    }

    private static Mode modeFor(GossipMutants mutant) {
        return switch (mutant) {
            case NEVER_DROPS_AN_ANSWER, ALL_NODES_HAVE_ONE_DELAY, ALL_JOINING_NODES_ASK_AGAIN -> Mode.CROWD;
            case BELIEVES_ANY_VERSION -> Mode.FORGED_VERSION;
            case SPEAKS_WITHOUT_RECORDS -> Mode.STORE;
            default -> Mode.NO_STORE;
        };
    }

    private static DynamicTest search(Enum<?> mutant, Mode mode, Parts parts) {
        String name = mutant.name();
        return DynamicTest.dynamicTest(name, () -> {
            String broken = "";
            for (int i = 0; i < (mode == Mode.CROWD ? 3 : SEEDS_FOR_A_MUTANT) && broken.isEmpty(); i++) {
                int seed = (FIRST_SEEDS.getOrDefault(mutant, 0) + i) % SEEDS_FOR_A_MUTANT;
                try {
                    new StandstillSim(mode, seed, parts).run();
                } catch (AssertionError e) {
                    broken = String.valueOf(e.getMessage());
                    // The mutant must be the cause. The first test shows that for the lower seeds.
                    if (seed >= seeds(mode)) {
                        new StandstillSim(mode, seed, new Parts() {}).run();
                    }
                }
            }
            System.out.println(name + ": " + broken);
            assertThat(broken).as("the promise that %s breaks", name).isNotEmpty();
        });
    }
}
