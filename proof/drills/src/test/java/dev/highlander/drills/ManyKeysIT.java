package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("drills")
class ManyKeysIT {
    /** Prints the table; that it is fast is said by people who read it on a quiet machine. */
    @Test
    void ten_thousand_keys_of_one_node_are_taken_over_together() throws InterruptedException {

        List<ManyKeys.Row> rows = ManyKeys.run(new int[] {1, 10_000}, 20, Drills.logs("many-keys"));

        assertThat(rows).hasSize(2).allSatisfy(row -> {
            assertThat(row.connections()).isEqualTo(1);
            assertThat(row.statements()).isPositive().isLessThanOrEqualTo(2);
        });
        assertThat((rows.get(1).heap() - rows.get(0).heap()) / 9999)
                .as("bytes of heap for each key of a standby")
                .isLessThanOrEqualTo(2048);
    }
}
