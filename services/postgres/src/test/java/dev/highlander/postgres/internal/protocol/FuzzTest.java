package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.Seeds;
import org.junit.jupiter.api.Test;

class FuzzTest {
    @Test
    void no_input_breaks_a_parser() {
        assertThat(Fuzz.run(0, Seeds.count(50_000, 50_000))).isPositive();
    }
}
