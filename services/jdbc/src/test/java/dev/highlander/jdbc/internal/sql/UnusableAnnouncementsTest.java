package dev.highlander.jdbc.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.protocol.Request;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A table of announcements that is missing, denied or locked fails no request. The SQL in the warning must work. */
@Execution(ExecutionMode.CONCURRENT)
final class UnusableAnnouncementsTest {
    private static final Request ANNOUNCE = new Request.Announce("run", Map.of("key", 1L), "processes");
    /** A node sends this once a lease. */
    private static final Request CHECK = new Request.Count("run");

    @Test
    void on_postgres() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            String anna = "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?user=anna&password=secret";
            check(server.url(), "password 'secret'", anna, "begin; lock table highlander_announcement", "commit");
        }
    }

    @Test
    @Tag("thorough")
    void on_mariadb() throws Exception {
        Assumptions.assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        try (MySqlServer server = MySqlServer.start(Make.MARIADB)) {
            String anna = server.url().replace("user=root", "user=anna&password=secret");
            check(
                    server.url(),
                    "identified by 'secret'",
                    anna,
                    "lock tables highlander_announcement write",
                    "unlock tables");
        }
    }

    private static void check(String url, String password, String anna, String lock, String unlock) throws Exception {
        try (Connection connection = DriverManager.getConnection(url);
                Statement administrator = connection.createStatement()) {
            TablesTest.incarnation(TablesTest.open(connection));
            administrator.execute("drop table highlander_announcement"); // as in the tables of 0.2.0
            administrator.execute("create user anna " + password);
            for (String table : List.of("node", "key", "server")) {
                administrator.execute("grant select, insert, update, delete on highlander_" + table + " to anna");
            }
            try (Connection ordinary = DriverManager.getConnection(anna)) {
                Tables tables = TablesTest.open(ordinary, true);
                TablesTest.incarnation(tables);
                followRemedy(tables, administrator);

                administrator.execute("revoke update on highlander_announcement from anna");
                followRemedy(tables, administrator);

                administrator.execute(lock);
                assertThat(tables.execute(new Request.ReadTerms(List.of("key"))))
                        .isEqualTo(new Reply.Terms(Map.of()));
                assertThat(tables.warning().orElseThrow().what()).contains("locks the table");
                administrator.execute(unlock);
                assertUsable(tables);
            }

            administrator.execute("drop table highlander_announcement");
            Tables own = TablesTest.open(connection, true);
            TablesTest.incarnation(own); // creates the table
            assertUsable(own);
        }
    }

    private static void followRemedy(Tables tables, Statement administrator) throws Exception {
        assertThat(tables.execute(ANNOUNCE)).isEqualTo(new Reply.Rows(0));
        String remedy = tables.warning().orElseThrow().remedy();
        for (String statement : remedy.replaceAll("^Execute \"|\"\\.$", "").split("; ", -1)) {
            administrator.execute(statement);
        }
        assertUsable(tables);
    }

    private static void assertUsable(Tables tables) throws Exception {
        tables.execute(CHECK);
        assertThat(tables.execute(ANNOUNCE)).isEqualTo(new Reply.Rows(1));
        assertThat(tables.warning()).isEmpty();
    }
}
