package dev.highlander.postgres;

import org.junit.jupiter.api.Tag;

@Tag("majors")
final class Postgres17ContractTest extends PostgresContract {
    Postgres17ContractTest() {
        super(17);
    }
}
