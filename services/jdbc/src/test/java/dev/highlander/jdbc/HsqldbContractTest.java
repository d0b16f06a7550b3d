package dev.highlander.jdbc;

import org.junit.jupiter.api.Tag;

/** On an HSQLDB in memory. */
@Tag("drills")
final class HsqldbContractTest extends JdbcContract {
    @Override
    String url() {
        return "jdbc:hsqldb:mem:contract";
    }
}
