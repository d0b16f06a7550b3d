package dev.highlander.store.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.FieldNames;
import org.junit.jupiter.api.Test;

class ExploreNodeTest {
    @Test
    void each_rule_names_a_field() throws Exception {
        assertThat(FieldNames.unknownIn(ExploreNode.class, StoreProtocol.class)).isEmpty();
    }
}
