package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.FieldNames;
import org.junit.jupiter.api.Test;

class ExploreImageTest {
    @Test
    void each_rule_names_a_field() throws Exception {
        assertThat(FieldNames.unknownIn(ExploreImage.class, TableProtocol.class))
                .isEmpty();
    }
}
