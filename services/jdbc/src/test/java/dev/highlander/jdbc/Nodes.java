package dev.highlander.jdbc;

import static org.awaitility.Awaitility.await;

import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.sql.Tables;
import dev.highlander.jdbc.internal.sql.TablesTest;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.function.Predicate;

/** Prepares databases for nodes, and waits for their conditions. */
final class Nodes {
    private Nodes() {}

    /** Creates the tables, and notes that the first wait is over. */
    static String settled(String url) throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            Tables tables = TablesTest.open(connection);
            tables.execute(new Request.Settle(TablesTest.incarnation(tables)));
        }
        return url;
    }

    static Condition awaitProblem(JdbcLocks locks, String code) {
        return awaitCondition(
                locks, now -> now.problem().map(Problem::code).orElse("").equals(code));
    }

    static Condition awaitCondition(JdbcLocks locks, Predicate<Condition> wanted) {
        return await().atMost(Duration.ofMinutes(2)).until(locks::condition, wanted);
    }
}
