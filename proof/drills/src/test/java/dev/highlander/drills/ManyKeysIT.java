package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("drills")
class ManyKeysIT {
    /**
     * A standby keeps 3 kB for each key, in some 80 small objects. A leaner standby would save nobody any heap, because each standby needs
     * room to become the holder. Both bounds are less than 1 kB above the published figures.
     */
    private static final int MAX_STANDBY_BYTES = 3584;

    /** A virtual thread keeps its stack on the heap. */
    private static final int MAX_HOLDER_BYTES = Virtual.IS_ON ? 9728 : 7168;

    /** Also prints the times, which mean something only on an idle machine. */
    @Test
    void ten_thousand_keys_of_one_node_are_taken_over_together() throws InterruptedException {
        List<ManyKeys.Row> rows = ManyKeys.run(new int[] {1, 10_000}, 20, Drills.logs("many-keys"));

        assertThat(rows).hasSize(2).allSatisfy(row -> {
            assertThat(row.connections()).isEqualTo(1);
            assertThat(row.statements()).isPositive().isLessThanOrEqualTo(2);
        });
        assertThat((rows.get(1).standbyHeap() - rows.get(0).standbyHeap()) / 9999)
                .as("bytes of heap for each key of a standby")
                .isLessThanOrEqualTo(MAX_STANDBY_BYTES);
        assertThat((rows.get(1).holderHeap() - rows.get(0).holderHeap()) / 9999)
                .as("bytes of heap for each key of the holder")
                .isLessThanOrEqualTo(MAX_HOLDER_BYTES);
    }
}
