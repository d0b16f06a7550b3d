package dev.highlander.store.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Without any one of the rules or conditions two copies run or a token falls, and the simulation sees it. */
@Tag("thorough")
final class SimMutantsTest {
    private static final long MAX_SEEDS = 20_000;

    /** A change of the protocol may outdate a seed. The test then prints a new one. */
    @ParameterizedTest
    @EnumSource(
            names = {"BEAT_CREATES", "BEAT_IGNORES_OVER"},
            mode = EnumSource.Mode.EXCLUDE)
    void is_caught(Mutant mutant) {
        Optional<String> violation = violation(mutant, mutant.seed);
        long seed = 0;
        while (violation.isEmpty() && seed < MAX_SEEDS) {
            violation = violation(mutant, ++seed);
        }
        System.out.printf("%s: seed %d, %s%n", mutant, seed == 0 ? mutant.seed : seed, violation.orElse("not caught"));
        assertThat(violation.orElse("not caught")).containsAnyOf("two copies", " fell ");
    }

    private static Optional<String> violation(Mutant mutant, long seed) {
        return new SimWorld(seed, mutant.faults, mutant.mistakes())
                .storm()
                .judge
                .violation();
    }
}
