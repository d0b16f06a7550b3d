package dev.highlander.cluster.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.cluster.internal.protocol.Exploration.Config;
import dev.highlander.cluster.internal.protocol.Exploration.Move;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Explores every order of events with the real registry and members, see {@code proof/spec}.
 * {@code -Dexplore=nodes,spares,quorum,steps,views,faults,ends,underWay,leaves} sets another size.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("thorough")
class ExplorationTest {
    private static final String OTHER = System.getProperty("explore");

    private static Exploration.Outcome explore(Config config) {
        Exploration.Outcome outcome = Exploration.of(config, Rules.REAL);
        System.out.println("Exploration of " + outcome.account());
        assertThat(outcome.violation()).as(outcome.account()).isNull();
        return outcome;
    }

    private static void assertAllHappens(Exploration.Outcome outcome, Move... never) {
        List<Move> not = List.of(never);
        outcome.moves().forEach((move, times) -> {
            if (!not.contains(move)) {
                assertThat(times).as("%s", move).isPositive();
            }
        });
        assertThat(outcome.takeovers()).as("takeovers").isPositive();
    }

    @Test
    @Tag("drills")
    void another_view_and_a_fault() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        assertAllHappens(explore(config("3,0,2,6,1,1,0,6")), Move.CHILD_ENDS, Move.LEAVES);
    }

    @Test
    @Tag("drills")
    void two_more_views() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        assertAllHappens(
                explore(config("3,0,2,5,2,0,0,6")),
                Move.CHILD_ENDS,
                Move.FREEZES,
                Move.THAWS,
                Move.DIES,
                Move.HOLDS_UP,
                Move.LETS_GO,
                Move.LEAVES);
    }

    @Test
    void a_fault_and_a_child_that_ends() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        assertAllHappens(explore(config("2,0,2,5,1,1,1,6")), Move.LEAVES);
    }

    @Test
    @Tag("drills")
    void the_same_with_one_that_comes() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        assertAllHappens(explore(config("2,1,2,5,1,1,1,6")), Move.LEAVES);
    }

    /** Without this test, the exploration might see nothing. {@link SimMutantsTest} covers the other mutants. */
    @ParameterizedTest
    @CsvSource({
        "2: acknowledges beats of any view, '3,0,2,6,1,0,0,6'",
        "3: trusts its view instead of acknowledgements, '3,0,2,6,1,0,0,6'",
        "'3: starts at the grant, before a round', '3,0,2,6,1,0,0,6'",
        "4: counts members instead of reports, '3,0,2,6,1,0,0,6'",
        "6: grants as soon as enough have reported, '3,0,2,6,1,0,0,6'",
        "6: settles from its own view on, '3,0,2,6,1,0,0,6'",
        "6: the shortcut where no view is known to have been open, '2,2,2,5,2,1,0,6'",
        "6: continues the settle although a holder is gone, '3,0,2,6,1,0,1,6'",
        "7: obeys grants of an older view, '3,0,2,6,1,0,0,6'"
    })
    void a_mistake_is_found(String mistake, String config) {
        assertFound(mistake, config);
    }

    @ParameterizedTest
    @CsvSource({
        "3: trusts from the acknowledgement on, '3,0,2,7,1,1,0,6'",
        "5: extends a hold that is not confirmed, '3,0,2,6,1,1,0,6'",
        "6: continues the settle of any earlier view, '3,0,2,4,2,0,0,6'",
        "6: the shortcut by the view before alone, '3,0,2,6,2,0,0,6'"
    })
    void a_mistake_that_matters_later_is_found(String mistake, String config) {
        assertFound(mistake, config);
    }

    private static void assertFound(String mistake, String config) {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration.Outcome outcome = Exploration.of(config(config), SimMutants.rules(mistake));
        System.out.println("Exploration, " + mistake + ": found after " + outcome.states() + " states");

        assertThat(outcome.violation()).as(outcome.account()).startsWith("two run");
    }

    @Test
    @Tag("drills")
    void one_that_says_goodbye() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        assertAllHappens(
                explore(config("3,0,2,5,1,0,0,6,1")),
                Move.CHILD_ENDS,
                Move.FREEZES,
                Move.THAWS,
                Move.DIES,
                Move.HOLDS_UP,
                Move.LETS_GO);
    }

    /** Takes a minute because nodes come and go. */
    @Test
    @Tag("on-request")
    void a_goodbye_has_to_say_with_whom_it_was() {
        assumeTrue(Boolean.getBoolean("explore.goodbyes"), "with -Dexplore.goodbyes=true");
        Config config = config("2,2,2,3,2,0,0,6,1");
        explore(config);

        assertThat(Exploration.of(config, SimMutants.rules("6: a goodbye that does not say with whom it was"))
                        .violation())
                .startsWith("two run");
    }

    @Test
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    @Tag("on-request")
    void what_is_asked_for() {
        assumeTrue(OTHER != null, "with -Dexplore=nodes,spares,quorum,steps,views,faults,ends,underWay,leaves");
        explore(config(OTHER));
    }

    private static Config config(String words) {
        String[] numbers = words.split(",", -1);
        return new Config(
                Integer.parseInt(numbers[0]),
                Integer.parseInt(numbers[1]),
                Integer.parseInt(numbers[2]),
                Integer.parseInt(numbers[3]),
                Integer.parseInt(numbers[4]),
                Integer.parseInt(numbers[5]),
                Integer.parseInt(numbers[6]),
                Integer.parseInt(numbers[7]),
                numbers.length > 8 ? Integer.parseInt(numbers[8]) : 0);
    }
}
