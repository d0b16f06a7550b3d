package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.Seeds;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation sees: with any one rule dropped it finds two children, or another breach of the promise. */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // of work alone, seconds; but machines are busy
@Tag("thorough")
class SimMutantsTest {
    static Set<String> mistakes() {
        return SimMutants.all().keySet();
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void is_caught(String mistake) {
        SimMutants.Mutant mutant = SimMutants.all().get(mistake);
        assertCaught(mistake, mutant.options(), mutant.seed());
    }

    static void assertCaught(String mistake, SimOptions options, long knownSeed) {
        OptionalLong found =
                Seeds.find(knownSeed, seed -> Simulation.run(seed, options).violation() != null);

        assertThat(found).as("a seed that finds a node that %s", mistake).isPresent();
        System.out.printf("A node that %s: found with seed %d%n", mistake, found.getAsLong());
    }
}
