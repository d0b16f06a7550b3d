package dev.highlander.postgres;

import org.junit.jupiter.api.Tag;

@Tag("thorough")
final class Postgres14ContractTest extends PostgresContract {
    Postgres14ContractTest() {
        super(14);
    }
}
