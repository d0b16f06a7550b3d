package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.jdbc.internal.protocol.ExploreWorld.Config;
import dev.highlander.jdbc.internal.protocol.ExploreWorld.Move;
import dev.highlander.jdbc.internal.protocol.ExploreWorld.Way;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Without any one of the rules two copies run, or a token falls, and the exploration sees it. */
@Tag("thorough")
final class ExploreMutantsTest {
    static Stream<Mutant> mutants() {
        return Mutant.explored();
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void is_found(Mutant mutant) {
        Exploration outcome = Exploration.of(worldOf(mutant), mutant.rules, mutant.mistakes);
        System.out.println("Exploration, " + mutant + ": " + outcome.account());

        assertThat(outcome.found().violation()).as(outcome.account()).isNotNull();
        if (Boolean.getBoolean("explore.show")) {
            outcome.timeline().forEach(System.out::println);
        }
    }

    /** The faults that show the mistake. */
    static Config worldOf(Mutant mutant) {
        return switch (mutant) {
            case RULE_1_INSERTS_AGAIN -> world(2, Move.REQUEST_IS_LATE, Move.RESTARTS);
            case RULE_2_TRUSTS_FROM_THE_REPLY_ON -> drifting(Move.REPLY_IS_LATE, Move.IS_CUT_OFF);
            case RULE_2_TAKES_ANY_REPLY_FOR_A_CONFIRMATION -> world(2, Move.RESTARTS, Move.CLOSES);
            case RULE_3_STARTS_WITHOUT_A_LOOK_AT_THE_LEASE -> world(2, Move.FREEZES);
            case RULE_3_DOES_NOT_COUNT_WHAT_THE_MACHINE_SLEPT -> world(2, Move.IS_SUSPENDED);
            case RULE_3_DELETES_ITS_ROW_BEFORE_THE_CHILD_IS_DOWN -> world(2, Move.CLOSES);
            case RULE_4_STARTS_BEFORE_THE_REPLY, RULE_4_TAKES_A_KEY_THAT_IS_HELD, RULE_6_DOES_NOT_LOOK_AT_THE_BEAT ->
                world(2);
            case RULE_4_DOES_NOT_COMPARE_THE_TOKEN -> world(2, Move.REQUEST_IS_LATE, Move.DIES);
            case RULE_5_RELEASES_BEFORE_THE_CHILD_IS_DOWN, RULE_5_RUNS_A_TOKEN_AGAIN -> world(2, Move.CHILD_IS_DONE);
            case RULE_5_RELEASES_WITHOUT_THE_TOKEN -> world(3, Move.REQUEST_IS_LATE, Move.CHILD_IS_DONE);
            case RULE_6_WAITS_ONE_LEASE_ONLY -> drifting(Move.IS_CUT_OFF);
            case RULE_6_COUNTS_FROM_THE_SENDING -> drifting(Move.REQUEST_IS_LATE, Move.IS_CUT_OFF);
            case RULE_7_BEATS_ON_WHATEVER_SERVER_ANSWERS -> world(2, Move.STANDBY_FALLS_BEHIND, Move.CLOSES);
            case RULE_4_ADDS_ONE_TO_THE_TOKEN,
                    RULE_7_TAKES_ON_WHATEVER_SERVER_ANSWERS,
                    RULE_8_DOES_NOT_WAIT,
                    RULE_13_KEEPS_A_HOLD_WITHOUT_ITS_ROW,
                    RULE_8_KEEPS_ITS_NAME_WHERE_COMMITS_ARE_LOST -> world(2, Move.STANDBY_FALLS_BEHIND);
            case RULE_8_TRUSTS_SETTLED_WHERE_A_NAME_COMES_BACK ->
                new Config(2, Set.of(Move.STANDBY_FALLS_BEHIND, Move.RESTARTS), 2, Set.of(Way.NAMES_COME_BACK));
            case RULE_11_ANNOUNCES_A_TREE -> new Config(1, Set.of(Move.DIES), 2, Set.of(Way.NODES_LISTEN));
            case RULE_11_TAKES_AN_EARLIER_ANNOUNCEMENT_FOR_THE_PRESENT_TERM ->
                new Config(2, Set.of(Move.CHILD_IS_DONE, Move.DIES), 3, Set.of(Way.NODES_LISTEN));
            default -> throw new IllegalArgumentException("Only the simulation finds " + mutant);
        };
    }

    private static Config world(int terms, Move... kinds) {
        return new Config(kinds.length, Set.of(kinds), terms, Set.of());
    }

    private static Config drifting(Move... kinds) {
        return new Config(kinds.length, Set.of(kinds), 2, Set.of(Way.CLOCKS_DRIFT));
    }
}
