package dev.highlander.postgres;

import org.junit.jupiter.api.Tag;

@Tag("majors")
final class Postgres16ContractTest extends PostgresContract {
    Postgres16ContractTest() {
        super(16);
    }
}
