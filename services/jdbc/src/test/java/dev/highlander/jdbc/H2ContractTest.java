package dev.highlander.jdbc;

import org.junit.jupiter.api.Tag;

/** On an H2 in memory. */
@Tag("thorough")
final class H2ContractTest extends JdbcContract {
    @Override
    String url() {
        return "jdbc:h2:mem:contract;DB_CLOSE_DELAY=-1";
    }
}
