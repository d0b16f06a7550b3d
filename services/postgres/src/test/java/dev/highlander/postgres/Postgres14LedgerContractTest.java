package dev.highlander.postgres;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;

@Tag("majors")
final class Postgres14LedgerContractTest extends PostgresContract {
    Postgres14LedgerContractTest() {
        super(14);
    }

    @Override
    PostgresLocks.Builder with(PostgresLocks.Builder builder) {
        return builder.ledger();
    }

    @Override
    protected Set<Ability> expectedAbilities() {
        return EnumSet.allOf(Ability.class);
    }
}
