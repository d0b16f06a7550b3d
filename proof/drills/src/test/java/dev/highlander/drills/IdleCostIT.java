package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class IdleCostIT {
    @Test
    void one_connection_and_at_most_two_statements_a_second_whatever_the_number_of_keys() throws InterruptedException {
        List<IdleCost.Cost> costs = IdleCost.run(20, NodeArguments.Mode.IDLE_TASK, Drills.logs("idle-cost"));

        assertThat(costs).hasSize(6).allSatisfy(cost -> {
            assertThat(cost.connections()).as(cost.node()).isEqualTo(1);
            assertThat(cost.statements()).as(cost.node()).isPositive().isLessThanOrEqualTo(2);
        });
    }

    @Test
    @Tag("drills")
    void a_holder_of_components_has_a_second_connection() throws InterruptedException {
        List<IdleCost.Cost> costs = IdleCost.run(20, NodeArguments.Mode.COMPONENT, Drills.logs("idle-components"));

        assertThat(costs)
                .hasSize(6)
                .allMatch(cost -> cost.connections() <= 2)
                .anyMatch(cost -> cost.connections() == 2);
    }
}
