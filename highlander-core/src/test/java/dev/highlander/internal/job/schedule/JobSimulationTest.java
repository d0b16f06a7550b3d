package dev.highlander.internal.job.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.schedule.JobSim.Mode;
import dev.highlander.internal.job.schedule.JobSim.Parts;
import dev.highlander.job.RunRecord.Outcome;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Jobs keep their promises under faults, and stop doing so if any rule is dropped. */
@Tag("slow")
class JobSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("job.seeds", Boolean.getBoolean("highlander.thorough") ? 20 : 2);
    private static final int SEEDS_FOR_A_MUTANT = 100;

    @TestFactory
    Stream<DynamicTest> each_tick_begins_once_and_none_is_lost_in_silence() {
        return Stream.of(Mode.values())
                .map(mode -> DynamicTest.dynamicTest(mode.name(), () -> {
                    Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
                    for (int seed = 0; seed < SEEDS; seed++) {
                        new JobSim(mode, seed, new Parts() {})
                                .run()
                                .outcomes
                                .forEach((outcome, ticks) -> outcomes.merge(outcome, ticks, Long::sum));
                    }
                    System.out.println(mode + ": " + SEEDS + " runs, " + outcomes);
                }));
    }

    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> each_mutant_is_found() {
        return Stream.of(JobMutants.values())
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> {
                    String broken = search(mutant);
                    System.out.println(mutant + ": " + broken);
                    assertThat(broken).as("the promise that %s breaks", mutant).isNotEmpty();
                }));
    }

    private static String search(JobMutants mutant) {
        for (int seed = 0; seed < SEEDS_FOR_A_MUTANT; seed++) {
            try {
                new JobSim(mutant.mode, seed, mutant).run();
            } catch (AssertionError e) {
                if (e.getMessage().contains(mutant.complaint)) {
                    // The mutant must be the cause. The first test shows that for the lower seeds.
                    if (seed >= SEEDS) {
                        new JobSim(mutant.mode, seed, new Parts() {}).run();
                    }
                    return e.getMessage();
                }
            }
        }
        return "";
    }
}
