package dev.highlander.jdbc;

/** On an H2 in memory. */
final class H2ContractTest extends JdbcContract {
    @Override
    String url() {
        return "jdbc:h2:mem:contract;DB_CLOSE_DELAY=-1";
    }
}
