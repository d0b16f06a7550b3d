package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.FieldNames;
import dev.highlander.lock.Lease;
import org.junit.jupiter.api.Test;

class ExploreImageTest {
    @Test
    void each_rule_names_a_field() throws Exception {
        assertThat(FieldNames.unknownIn(ExploreImage.class, PostgresProtocol.class, Lease.class))
                .isEmpty();
    }
}
