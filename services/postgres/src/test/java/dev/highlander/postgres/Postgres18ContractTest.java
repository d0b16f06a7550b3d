package dev.highlander.postgres;

import org.junit.jupiter.api.Tag;

@Tag("majors")
final class Postgres18ContractTest extends PostgresContract {
    Postgres18ContractTest() {
        super(18);
    }
}
