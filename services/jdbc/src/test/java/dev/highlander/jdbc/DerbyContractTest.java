package dev.highlander.jdbc;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** With portable nodes on a Derby in memory. */
@Tag("drills")
final class DerbyContractTest extends JdbcContract {
    private static final String URL = "jdbc:derby:memory:contract;create=true";

    /** On a busy machine, Derby takes longer to start than a node waits for a reply. */
    @BeforeAll
    static void start() throws Exception {
        Administrator.execute(URL, JdbcSchema.sql("other").strip().split(";", 0));
    }

    @Override
    String url() {
        return URL;
    }

    @Override
    JdbcLocks.Builder builder() {
        return JdbcLocks.builder().portable();
    }
}
