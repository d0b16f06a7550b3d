package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The table keeps a row for each key that was ever claimed. A node reads only those that it wants. */
final class KeysOfThePastTest {
    @Test
    void are_not_read() throws Exception {
        String url = Nodes.settled("jdbc:h2:mem:past;DB_CLOSE_DELAY=-1");
        Administrator.execute(
                url,
                "insert into highlander_key select x, '-', 1, 'order-' || x from system_range(1, 1000)",
                "set query_statistics true");
        try (JdbcLocks one = JdbcLocks.connect(url);
                JdbcLocks two = JdbcLocks.connect(url)) {
            Claimed first = new Claimed(one, "relay");
            first.await();
            Claimed next = new Claimed(two, "relay");
            first.end();
            next.end();
        }

        assertThat(Administrator.number(
                        url,
                        "select max(max_row_count) from information_schema.query_statistics"
                                + " where sql_statement like 'select % from highlander_key%'"))
                .isOne();
    }
}
