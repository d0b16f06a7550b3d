package dev.highlander.jdbc.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The statements and refusals of portable nodes (rule 15). */
@Tag("thorough")
final class PortableTest {
    @TempDir
    private Path directory;

    private Connection connect(String url) throws SQLException {
        return DriverManager.getConnection(
                url.replace("FILE", directory.resolve("keys").toString()));
    }

    private static Tables open(Connection connection) throws Exception {
        Tables tables = TablesTest.open(connection, true, true);
        tables.execute(new Request.ReadServer());
        return tables;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:sqlite:FILE",
                "jdbc:derby:memory:portable;create=true",
                "jdbc:h2:mem:portable",
                "jdbc:hsqldb:mem:portable"
            })
    void a_heartbeat_and_a_take_count_only_on_their_own_connection(String url) throws Exception {
        try (Connection one = connect(url);
                Connection other = connect(url)) {
            Tables first = open(one);
            Tables second = open(other);
            String incarnation = TablesTest.incarnation(first);
            first.execute(new Request.Enter("life"));
            first.execute(new Request.CreateAndFindFree(Map.of("key", "key")));
            Request beat = new Request.Beat("life", incarnation, 0, 1, 0);
            Request take = new Request.Take("life", incarnation, 0, Map.of("key", new Request.Tokens(0, 1)));

            assertThat(second.execute(beat)).isEqualTo(new Reply.Rows(0));
            assertThat(second.execute(take)).isEqualTo(new Reply.Keys(Map.of()));
            assertThat(first.execute(beat)).isEqualTo(new Reply.Rows(1));
            assertThat(first.execute(take)).isEqualTo(new Reply.Keys(Map.of("key", 1L)));
            first.execute(new Request.Announce("life", Map.of("key", 1L), "process"));
            assertThat(((Reply.Terms) second.execute(new Request.ReadTerms(List.of("key")))).rows())
                    .containsKey("key");
            assertThat(first.untested()).isNull();
        }
    }

    @ParameterizedTest
    @EnumSource
    void connections_to_mariadb_or_mysql_differ_too(MySqlServer.Make make) throws Exception {
        Assumptions.assumeTrue(make.isInstalled(), make.missing());
        try (MySqlServer server = MySqlServer.start(make)) {
            a_heartbeat_and_a_take_count_only_on_their_own_connection(server.url());
        }
    }

    @Test
    void the_reason_why_derby_can_not_open_a_database_is_shown() throws Exception {
        Files.createDirectories(directory.resolve("keys/other"));

        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> connect("jdbc:derby:FILE;create=true").close())
                .satisfies(e -> assertThat(e.getNextException().getMessage()).startsWith(Problems.text(e)));
    }

    @Test
    void a_pooler_does_not_hide_the_restart_of_a_known_database() throws Exception {
        Assumptions.assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
        try (PostgresServer server = PostgresServer.start(18);
                PgBouncer pooler = PgBouncer.start(
                        server, "transaction", directory, Map.of("ignore_startup_parameters", "extra_float_digits"));
                Connection connection = connect(server.url(pooler.port()) + "&preferQueryMode=simple")) {
            Tables tables = open(connection);
            String before = TablesTest.incarnation(tables);
            tables.execute(new Request.Enter("life"));
            tables.execute(new Request.CreateAndFindFree(Map.of("key", "key")));

            server.crash();
            server.startAgain();

            assertThat(tables.execute(new Request.Take("life", before, 0, Map.of("key", new Request.Tokens(0, 1)))))
                    .isEqualTo(new Reply.Keys(Map.of()));
            assertThat(tables.execute(new Request.Beat("life", before, 0, 1, 0)))
                    .isEqualTo(new Reply.Rows(0));
            assertThat(tables.execute(new Request.Beat("life", TablesTest.incarnation(tables), 0, 1, 0)))
                    .isEqualTo(new Reply.Rows(1));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:sqlite:FILE", "jdbc:derby:memory:portable;create=true"})
    void the_longest_text_is_compared_exactly(String url) throws Exception {
        String start = "x".repeat(3998);
        try (Connection connection = connect(url)) {
            Tables tables = open(connection);
            tables.execute(new Request.Keep(1, "id", start + "a "));

            for (String end : List.of("a", "A ", "a ")) {
                assertThat(tables.execute(new Request.Replace(2, "id", start + end, "next")))
                        .isEqualTo(new Reply.Rows(end.equals("a ") ? 1 : 0));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "jdbc:sqlite:FILE, false, UNKNOWN_DATABASE",
        "jdbc:sqlite::memory:, true, PRIVATE_DATABASE",
        "jdbc:sqlite:, true, PRIVATE_DATABASE",
        "jdbc:h2:mem:, true, PRIVATE_DATABASE",
        "jdbc:hsqldb:file:FILE;shutdown=true, true, HSQLDB_ON_DISK",
        "jdbc:derby:memory:caseless;create=true;territory=en_US;collation=TERRITORY_BASED:PRIMARY, true, IGNORES_CASE"
    })
    void a_refusal_names_the_setting_only_where_it_helps(String url, boolean isPortable, String code) throws Exception {
        try (Connection connection = connect(url)) {
            Problem problem = assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> TablesTest.incarnation(TablesTest.open(connection, false, isPortable)))
                    .actual()
                    .problem();

            assertThat(problem.code()).isEqualTo(code);
            assertThat(problem.remedy().contains("--portable")).isEqualTo(!isPortable);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_deleted_file_ends_the_connection(boolean isReplaced) throws Exception {
        try (Connection connection = connect("jdbc:sqlite:FILE?journal_mode=WAL")) {
            Tables tables = open(connection);
            tables.execute(new Request.Enter("life"));
            Request beat = new Request.Beat("life", TablesTest.incarnation(tables), 0, 1, 0);

            Files.delete(directory.resolve("keys"));
            if (isReplaced) {
                Files.createFile(directory.resolve("keys"));
            }

            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> tables.execute(beat))
                    .matches(e -> !Problems.keepsConnection(Problems.of(e, "file")));
        }
    }

    @Test
    void the_remedy_for_a_missing_table_works_on_a_database_without_users() throws Exception {
        try (Connection connection = connect("jdbc:sqlite:FILE");
                Statement statement = connection.createStatement()) {
            Statements statements = Statements.on(connection, Lease.DEFAULT, null, true);
            for (SideTable table : SideTable.values()) {
                SideTable.Work<Boolean> read = () -> statement.execute("select * from " + table.table);
                Problem problem = assertThatExceptionOfType(RefusedException.class)
                        .isThrownBy(() -> table.use(statements, SideTable.READ, read))
                        .actual()
                        .problem();

                assertThat(problem.toString()).doesNotContain("the user", "grant");
                statement.executeUpdate(problem.remedy().replaceFirst("Execute \"(.*)\"\\.", "$1"));
                assertThat(read.run()).isTrue();
            }
        }
    }

    /** A new connection would cost a first wait. */
    @Test
    void a_locked_file_does_not_end_the_connection() throws Exception {
        try (Connection connection = connect("jdbc:sqlite:FILE?busy_timeout=3600000");
                Connection other = connect("jdbc:sqlite:FILE");
                Statement locker = other.createStatement()) {
            Tables tables = open(connection);
            locker.execute("begin immediate");

            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> tables.execute(new Request.Enter("life")))
                    .matches(e -> Problems.keepsConnection(Problems.of(e, "file")));
        }
    }

    @ParameterizedTest
    @CsvSource({"23505, 1205, DUPLICATE", "58000, 208, OTHER", "40003, 0, UNREACHABLE", "40XL1, 30000, LOCKED"})
    void an_unknown_database_goes_by_states_alone(String state, int number, Errors.Meaning meaning) {
        assertThat(Errors.meaningOf(Errors.byStateAlone(new SQLException("no", state, number))))
                .isEqualTo(meaning);
    }
}
