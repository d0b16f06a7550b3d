package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.jdbc.internal.protocol.ExploreWorld.Config;
import dev.highlander.jdbc.internal.protocol.ExploreWorld.Move;
import dev.highlander.jdbc.internal.protocol.ExploreWorld.Way;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every order of events for the real protocol, with a few faults: see {@code proof/spec/table.md}.
 *
 * <p>{@code -Dexplore=faults,terms} explores that instead. Names of {@link Move} and {@link Way} may follow.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class ExplorationTest {
    private static final String OTHER = System.getProperty("explore");

    private static Exploration explore(Config config) {
        Exploration outcome = Exploration.of(config, TableRules::new, new Mistakes());
        System.out.println("Exploration of " + outcome.account());
        assertThat(outcome.found().violation())
                .as("%s%n%s", outcome.account(), String.join("\n", outcome.timeline()))
                .isNull();
        config.kinds()
                .forEach(fault ->
                        assertThat(outcome.moves().get(fault)).as("%s", fault).isPositive());
        assertThat(outcome.found().states()).isGreaterThan(1000);
        return outcome;
    }

    private static Config world(int faults, Set<Move> kinds, Way... ways) {
        EnumSet<Way> all = EnumSet.of(Way.SOMEBODY_MUST_RUN);
        all.addAll(Arrays.asList(ways));
        return new Config(faults, kinds, 2, all);
    }

    @Test
    @Tag("thorough")
    void a_fault() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration outcome = explore(world(
                1,
                EnumSet.of(
                        Move.REPLY_IS_LATE,
                        Move.IS_CUT_OFF,
                        Move.CHILD_IS_DONE,
                        Move.CLOSES,
                        Move.RESTARTS,
                        Move.STANDBY_FALLS_BEHIND)));

        assertThat(outcome.takeovers()).isPositive();
    }

    @ParameterizedTest
    @EnumSource(names = "SOMEBODY_MUST_RUN", mode = EnumSource.Mode.EXCLUDE)
    @Tag("drills")
    void a_fault_of_every_kind(Way way) {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration outcome = explore(world(1, Move.FAULTS, way));

        assertThat(outcome.takeovers()).isPositive();
        outcome.moves()
                .forEach((move, times) -> assertThat(times > 0)
                        .as("%s", move)
                        .isEqualTo(move != Move.HEARS_OF_A_DEATH || way == Way.NODES_LISTEN));
    }

    /** The faults that lead to two copies if a rule is missing. */
    @ParameterizedTest
    @MethodSource
    @Tag("drills")
    void two_faults(Config config) {
        assumeTrue(OTHER == null, "another exploration is asked for");
        explore(config);
    }

    static Stream<Config> two_faults() {
        return Mutant.explored()
                .map(ExploreMutantsTest::worldOf)
                .filter(config -> config.faults() == 2 && !config.ways().contains(Way.NAMES_COME_BACK))
                .filter(config -> !config.ways().contains(Way.NODES_LISTEN)) // it has too many states
                .distinct();
    }

    @Test
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    @Tag("on-request")
    void what_is_asked_for() {
        assumeTrue(OTHER != null, "with -Dexplore=faults,terms");
        String[] words = OTHER.split(",", -1);
        EnumSet<Move> kinds = EnumSet.noneOf(Move.class);
        EnumSet<Way> ways = EnumSet.of(Way.SOMEBODY_MUST_RUN);
        for (String word : Arrays.asList(words).subList(2, words.length)) {
            if (Move.FAULTS.stream().anyMatch(fault -> fault.name().equals(word))) {
                kinds.add(Move.valueOf(word));
            } else {
                ways.add(Way.valueOf(word));
            }
        }
        explore(new Config(
                Integer.parseInt(words[0]), kinds.isEmpty() ? Move.FAULTS : kinds, Integer.parseInt(words[1]), ways));
    }
}
