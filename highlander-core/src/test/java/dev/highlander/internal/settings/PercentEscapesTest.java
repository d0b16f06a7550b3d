package dev.highlander.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PercentEscapesTest {
    @Test
    void a_plus_stays_a_plus() {
        assertThat(PercentEscapes.decode("a+b%2B%20%25%C3%A4", "The URL")).isEqualTo("a+b+ %\u00e4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"hunter%zq", "hunter%", "hunter%4", "hunter%+1", "hunter%-1"})
    void the_refusal_of_a_wrong_escape_quotes_no_part_of_the_text(String password) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PercentEscapes.decode(password, "The URL"))
                .withMessageContaining("%25")
                .withMessageNotContainingAny("hunter", "zq")
                .withNoCause();
    }
}
