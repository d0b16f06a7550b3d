package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The exploration sees: with any one rule dropped it finds two children. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ExploreMutantsTest {
    /** The rules of Postgres in {@code proof/spec} that are explored. */
    private static final List<Integer> RULES = List.of(1, 2, 3, 4, 5, 6, 7, 8, 10, 11);

    static List<ExploreMutants.Mutant> mutants() {
        return ExploreMutants.all();
    }

    @ParameterizedTest
    @Tag("thorough")
    @MethodSource("mutants")
    void is_found(ExploreMutants.Mutant mutant) {
        Exploration.Outcome outcome = Exploration.of(mutant.config());
        System.out.printf(
                Locale.ROOT,
                "Exploration, %s: %s, found after %d states, %d moves away (%s), %.1f s%n",
                mutant,
                outcome.violation(),
                outcome.found().states(),
                outcome.found().depth(),
                mutant.config().account(),
                outcome.found().seconds());
        if (Boolean.getBoolean("explore.show")) {
            System.out.println(outcome.account());
        }

        assertThat(outcome.violation()).as(outcome.account()).startsWith("two run");
        assertThat(outcome.timeline()).anyMatch(line -> line.contains("STARTS its child"));
    }

    @Test
    void every_rule_has_its_mutant() {
        assertThat(mutants()).extracting(ExploreMutants.Mutant::rule).containsAll(RULES);
    }
}
