package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation sees: with any one rule dropped it finds two children, or another breach of the promise. */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // of work alone, seconds; but machines are busy
class SimMutantsTest {
    private static Stream<String> mistakes(boolean rare) {
        return SimMutants.all().entrySet().stream()
                .filter(each -> rare == (each.getValue().seeds() > 1000))
                .map(Map.Entry::getKey);
    }

    static Stream<String> mistakes() {
        return mistakes(false);
    }

    static Stream<String> mistakesThatSeldomMatter() {
        return mistakes(true);
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void is_caught(String mistake) {
        assertCaught(mistake);
    }

    @ParameterizedTest
    @Tag("thorough")
    @MethodSource("mistakesThatSeldomMatter")
    void is_caught_too(String mistake) {
        assertCaught(mistake);
    }

    private static void assertCaught(String mistake) {
        SimMutants.Mutant mutant = SimMutants.all().get(mistake);
        assertThat(LongStream.range(0, mutant.seeds())
                        .filter(seed -> Simulation.run(seed, mutant.options()).violation() != null)
                        .findFirst())
                .as("a node that %s, within %d seeds", mistake, mutant.seeds())
                .isPresent();
    }
}
