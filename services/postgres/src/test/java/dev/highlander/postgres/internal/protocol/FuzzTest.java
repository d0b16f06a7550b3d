package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FuzzTest {
    @Test
    void no_input_breaks_a_parser() {
        assertThat(Fuzz.run(0, 5_000)).isPositive();
    }

    @Test
    @Tag("thorough")
    void nor_do_ten_times_as_many() {
        assertThat(Fuzz.run(5_000, 50_000)).isPositive();
    }
}
