package dev.highlander.postgres;

import org.junit.jupiter.api.Tag;

@Tag("majors")
final class Postgres15ContractTest extends PostgresContract {
    Postgres15ContractTest() {
        super(15);
    }
}
