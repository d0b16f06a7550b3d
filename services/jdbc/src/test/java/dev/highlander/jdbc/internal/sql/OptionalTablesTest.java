package dev.highlander.jdbc.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each server has its own errors for an optional table that is denied, locked or missing. The SQL in a remedy must work. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class OptionalTablesTest {
    private static final Request READ = new Request.ReadNotes();
    private static final Request WRITE = new Request.Replace(1, "id", "", "paused");
    private static final Request ANNOUNCE = new Request.Announce("run", Map.of("key", 1L), "processes");
    /** A node sends this once a lease. */
    private static final Request CHECK = new Request.Count("run");

    @Test
    void notes_on_postgres() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Connection connection = DriverManager.getConnection(server.url());
                Statement administrator = connection.createStatement()) {
            TablesTest.incarnation(TablesTest.open(connection));
            administrator.execute("create user \"Anna B\" password 'secret'");
            String url = "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres";
            try (Connection ordinary = DriverManager.getConnection(url, "Anna B", "secret")) {
                Tables tables = TablesTest.open(ordinary);
                followRemedies(tables, administrator);

                administrator.execute("begin; lock table highlander_note");
                assertThatThrownBy(() -> tables.execute(READ)).hasMessageContainingAll("highlander_note", "[LOCKED]");
                administrator.execute("commit; alter table highlander_note enable row level security");
                followRemedy(tables, READ, administrator);
                assertThat(tables.execute(READ)).isEqualTo(new Reply.Notes(Map.of("id", "paused")));

                administrator.execute("drop table highlander_note");
                assertThat(tables.execute(new Request.Load(2))).isEqualTo(new Reply.NoNotes());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void notes_on(Make make) throws Exception {
        Assumptions.assumeTrue(make.isInstalled(), make.missing());
        try (MySqlServer server = MySqlServer.start(make);
                Connection connection = DriverManager.getConnection(server.url());
                Statement administrator = connection.createStatement()) {
            Tables own = TablesTest.open(connection);
            TablesTest.incarnation(own);
            administrator.execute("create user anna identified by 'secret'");
            administrator.execute("grant select on highlander_node to anna");
            String url = server.url().replace("user=root", "user=anna&password=secret")
                    + "&allowPublicKeyRetrieval=true&useAffectedRows=true";
            try (Connection ordinary = DriverManager.getConnection(url)) {
                // The server does not tell this user whether the two tables exist.
                assertThat(TablesTest.open(ordinary).execute(READ)).isEqualTo(new Reply.NoNotes());
                assertThatThrownBy(() -> TablesTest.open(ordinary).execute(new Request.Load(2)))
                        .hasMessageContaining("[NOTES_DENIED]");

                administrator.execute("grant select on highlander_message to anna");
                Tables tables = TablesTest.open(ordinary);
                followRemedies(tables, administrator);
                assertThat(tables.execute(new Request.Replace(3, "id", "paused", "paused")))
                        .isEqualTo(new Reply.Rows(1));

                administrator.execute("lock tables highlander_note write");
                assertThatThrownBy(() -> tables.execute(READ)).hasMessageContainingAll("highlander_note", "[LOCKED]");
                administrator.execute("unlock tables");
            }
            administrator.execute("drop table highlander_note");
            assertThat(own.execute(new Request.Load(4))).isEqualTo(new Reply.NoNotes());
        }
    }

    private static void followRemedies(Tables tables, Statement administrator) throws Exception {
        followRemedy(tables, READ, administrator);
        assertThat(tables.execute(READ)).isEqualTo(new Reply.Notes(Map.of()));
        followRemedy(tables, WRITE, administrator);
        assertThat(tables.execute(WRITE)).isEqualTo(new Reply.Rows(1));
    }

    private static void followRemedy(Tables tables, Request refused, Statement administrator) throws Exception {
        Throwable thrown = catchThrowable(() -> tables.execute(refused));
        assertThat(thrown).isInstanceOf(RefusedException.class);
        String remedy = ((RefusedException) thrown).problem().remedy();
        administrator.execute(remedy.substring("Execute \"".length(), remedy.indexOf("\". ")));
    }

    /** A table of announcements that is missing, denied or locked fails no request. The SQL in the warning must work. */
    @Test
    void announcements_on_postgres() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            String anna = "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?user=anna&password=secret";
            checkAnnouncements(
                    server.url(), "password 'secret'", anna, "begin; lock table highlander_announcement", "commit");
        }
    }

    @Test
    void announcements_on_mariadb() throws Exception {
        Assumptions.assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        try (MySqlServer server = MySqlServer.start(Make.MARIADB)) {
            String anna = server.url().replace("user=root", "user=anna&password=secret");
            checkAnnouncements(
                    server.url(),
                    "identified by 'secret'",
                    anna,
                    "lock tables highlander_announcement write",
                    "unlock tables");
        }
    }

    private static void checkAnnouncements(String url, String password, String anna, String lock, String unlock)
            throws Exception {
        try (Connection connection = DriverManager.getConnection(url);
                Statement administrator = connection.createStatement()) {
            TablesTest.incarnation(TablesTest.open(connection));
            administrator.execute("drop table highlander_announcement");
            administrator.execute("create user anna " + password);
            for (String table : List.of("node", "key", "server")) {
                administrator.execute("grant select, insert, update, delete on highlander_" + table + " to anna");
            }
            try (Connection ordinary = DriverManager.getConnection(anna)) {
                Tables tables = TablesTest.open(ordinary, true);
                TablesTest.incarnation(tables);
                followWarning(tables, administrator);

                administrator.execute("revoke update on highlander_announcement from anna");
                followWarning(tables, administrator);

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

    private static void followWarning(Tables tables, Statement administrator) throws Exception {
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
