package dev.highlander.internal.hint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.hint.StandstillSim.Mode;
import dev.highlander.internal.hint.StandstillSim.Parts;
import dev.highlander.internal.shared.Gossip;
import dev.highlander.internal.shared.GossipMutants;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Pauses and drains converge under faults, and stop doing so if any rule is dropped. */
class StandstillSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("standstill.seeds", Boolean.getBoolean("highlander.thorough") ? 62 : 6);
    private static final int SEEDS_FOR_A_MUTANT = 300;

    @TestFactory
    Stream<DynamicTest> all_nodes_obey_the_latest_request() {
        return Stream.of(Mode.values())
                .map(mode -> DynamicTest.dynamicTest(mode.name(), () -> {
                    int seeds = mode == Mode.CROWD ? Math.max(1, SEEDS / 100) : SEEDS;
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
        return Stream.of(StandstillMutants.values()).map(mutant -> search(mutant.name(), mutant.mode(), mutant));
    }

    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> each_mutant_of_the_gossip_is_found() {
        return Stream.of(GossipMutants.values())
                .map(mutant -> search(mutant.name(), modeFor(mutant), new Parts() {
                    @Override
                    public Gossip gossip(String id) {
                        return mutant.make(id, StandstillRecords::isSpent);
                    }
                }));
    }

    private static Mode modeFor(GossipMutants mutant) {
        return switch (mutant) {
            case NEVER_DROPS_AN_ANSWER, ALL_NODES_HAVE_ONE_DELAY, ALL_JOINING_NODES_ASK_AGAIN -> Mode.CROWD;
            case BELIEVES_ANY_VERSION -> Mode.FORGED_VERSION;
            case SPEAKS_WITHOUT_RECORDS -> Mode.STORE;
            default -> Mode.NO_STORE;
        };
    }

    private static DynamicTest search(String name, Mode mode, Parts parts) {
        return DynamicTest.dynamicTest(name, () -> {
            String broken = "";
            for (int seed = 0; seed < (mode == Mode.CROWD ? 3 : SEEDS_FOR_A_MUTANT) && broken.isEmpty(); seed++) {
                try {
                    new StandstillSim(mode, seed, parts).run();
                } catch (AssertionError e) {
                    broken = String.valueOf(e.getMessage());
                    new StandstillSim(mode, seed, new Parts() {}).run(); // the mutant must be the cause
                }
            }
            System.out.println(name + ": " + broken);
            assertThat(broken).as("the promise that %s breaks", name).isNotEmpty();
        });
    }
}
