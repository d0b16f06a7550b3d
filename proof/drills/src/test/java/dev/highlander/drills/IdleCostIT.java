package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class IdleCostIT {
    /** A node that both holds and waits averages 1.9. But its polls are random, and 20 s may catch a third round of what it does every 10 s. */
    private static final double SAMPLING_ERROR = 0.3;

    @Test
    void one_connection_and_at_most_two_statements_a_second_whatever_the_number_of_keys() throws InterruptedException {
        List<IdleCost.Cost> costs = IdleCost.run(20, Drills.logs("idle-cost"));

        assertThat(costs).hasSize(6).allSatisfy(cost -> {
            assertThat(cost.connections()).as(cost.node()).isEqualTo(1);
            assertThat(cost.statements()).as(cost.node()).isPositive().isLessThanOrEqualTo(2 + SAMPLING_ERROR);
        });
    }
}
