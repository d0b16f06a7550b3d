package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.SimJudge;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Without any one of the rules two copies run, a token is wrong or a key stays blocked, and the simulation sees it. */
@Tag("thorough")
final class SimMutantsTest {
    private static final long MAX_SEEDS = 20_000;

    @ParameterizedTest
    @EnumSource
    void is_caught(Mutant mutant) {
        Optional<String> violation = violation(mutant, mutant.seed);
        long seed = 0;
        while (violation.isEmpty() && seed < MAX_SEEDS) {
            violation = violation(mutant, ++seed);
        }
        System.out.printf("%s: seed %d, %s%n", mutant, seed == 0 ? mutant.seed : seed, violation.orElse("not caught"));
        assertThat(violation).as("%s in %s seeds", mutant, seed).isPresent();
    }

    private static Optional<String> violation(Mutant mutant, long seed) {
        SimWorld world = new SimWorld(seed, mutant.mistakes, mutant.rules, mutant.isAboutCertificates());
        SimJudge judge = (switch (mutant) {
                    case RULE_14_TAKES_A_DELETED_LIFE_FOR_A_PROOF -> world.outlasting();
                    case RULE_15_GIVES_ALL_CONNECTIONS_THE_SAME_LITERAL -> world.portable(1);
                    case RULE_16_HAS_ONLY_A_FIRST_WAIT_FOR_A_DELETED_KEY,
                            RULE_16_IGNORES_A_SECOND_DELETION,
                            RULE_16_TAKES_EACH_MISSING_LIFE_FOR_FENCED -> world.deleting();
                    default -> world;
                })
                .run(60);
        return switch (mutant) {
            case RULE_9_COMMITS_IN_A_SECOND_ROUND_TRIP ->
                judge.idle().stream().findFirst().map(key -> "nobody runs " + key);
            case RULE_13_MOVES_AFTER_AN_EMPTY_READ, RULE_13_TRUSTS_THE_REPLY_TO_A_RELEASE ->
                judge.wrongPrevious().stream().findFirst();
            default -> judge.violation();
        };
    }
}
