package dev.highlander.cluster.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/** A simulation that finds no mutant proves nothing. */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // The work takes seconds, but machines are busy.
@Tag("thorough")
class SimMutantsTest {
    @TestFactory
    Stream<DynamicTest> everyMistakeIsFound() {
        return SimMutants.all().entrySet().stream()
                .filter(each -> each.getValue().seed() != SimMutants.ONLY_EXPLORED)
                .map(each -> DynamicTest.dynamicTest(each.getKey(), () -> {
                    String found = SimMutants.violation(
                            each.getValue().options(), each.getValue().seed());
                    System.out.println("Mutant: " + each.getKey() + ": " + found);
                    assertThat(found).isNotNull();
                }));
    }

    @Test
    void a_previous_token_that_outlasts_a_missed_view_is_found() {
        SimOptions options = SimOptions.withQuorum().withPreviousTokens(random -> new PreviousTokens(true, true) {
            @Override
            boolean follows(ViewId earlier, ViewId later) {
                return true;
            }
        });

        assertThat(SimMutants.violation(options, 24)).contains("came between");
    }

    @Test
    void a_started_term_that_counts_as_a_dropped_grant_is_found() {
        SimOptions options = SimOptions.withQuorum().withPreviousTokens(random -> new PreviousTokens(true, true) {
            @Override
            boolean wasDropped(long token, long highestThatItStarted) {
                return true;
            }
        });

        assertThat(SimMutants.violation(options, 126)).contains("came between");
    }

    // Each of these tests breaks an assumption. The simulation must notice that two copies run.

    /** The settle allows for 10 %. */
    @Test
    void clocks_that_differ_beyond_the_assumption_are_found_out() {
        assertThat(SimMutants.violation(SimOptions.withQuorum().drift(0.4), 12)).isNotNull();
    }

    /** Rule 1 assumes that any two quorums share a member. */
    @Test
    void twice_as_many_members_as_the_quorum_are_found_out() {
        assertThat(SimMutants.violation(SimOptions.withQuorum().beyondTheQuorum(), 0))
                .isNotNull();
    }
}
