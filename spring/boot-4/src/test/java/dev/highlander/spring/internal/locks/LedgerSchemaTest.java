package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.Fakes;
import dev.highlander.spring.internal.SetupException;
import org.junit.jupiter.api.Test;

/** An application with {@code highlander.postgres.ledger-schema} alone once kept no ledger, and did not say so. */
class LedgerSchemaTest {
    @Test
    void a_schema_without_a_ledger_is_refused() {
        Fakes.plain()
                .withPropertyValues(
                        "highlander.postgres.url=postgres://localhost:1/none", "highlander.postgres.ledger-schema=ops")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContaining("Set highlander.postgres.ledger=true on all instances"));
    }
}
