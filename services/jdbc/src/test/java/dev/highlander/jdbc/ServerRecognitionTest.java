package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.jdbc.internal.sql.Problems;
import dev.highlander.jdbc.internal.sql.Statements;
import dev.highlander.jdbc.internal.sql.TableDirectory;
import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers and errors that are not what they seem. H2 stands in for Oracle and SQL Server, with the views of their manuals. */
@Tag("slow")
final class ServerRecognitionTest {
    @Test
    void oracle_is_asked_for_columns_that_it_has_and_is_called_untested() throws Exception {
        String url = "jdbc:h2:mem:oracle;MODE=Oracle;DB_CLOSE_DELAY=-1";
        Administrator.execute(
                url,
                "create table v$database as select 11 resetlogs_change#, 13 activation#, 'PRIMARY' database_role",
                "create table gv$instance as select sysdate startup_time");
        List<String> log = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("dev.highlander.jdbc");
        logger.setFilter(line -> log.add(List.of(line.getParameters()).toString()));
        try (JdbcLocks locks = JdbcLocks.connect(StandIn.of(url, "Oracle", UnaryOperator.identity()))) {
            Claimed one = new Claimed(locks, "one");
            new Claimed(locks, "two").end();
            one.end();
        } finally {
            logger.setFilter(null);
        }

        assertThat(log)
                .filteredOn(line -> line.contains("not tested on Oracle"))
                .hasSize(1);
    }

    @Test
    void a_server_that_does_not_know_its_start_is_refused_unless_the_node_is_portable() throws Exception {
        String url = "jdbc:h2:mem:azure;MODE=MSSQLServer;DB_CLOSE_DELAY=-1";
        Administrator.execute(url, "create schema sys", "create table sys.databases (name varchar, create_date date)");
        DataSource azure = StandIn.of(
                url,
                "Microsoft SQL Server",
                text -> text.replace("@@servername", "'db'").replace(", 126", ""));

        assertThat(firstProblem(azure)).isEqualTo("REFUSED NO_IDENTITY");
        try (JdbcLocks portable =
                JdbcLocks.builder().dataSource(azure).portable().connect()) {
            Nodes.awaitProblem(portable, "FIRST_WAIT");
        }
    }

    /** A prepared {@code set lock_timeout} would end with its own call. */
    @Test
    void sql_server_gets_a_query_timeout() throws Exception {
        Sql timeout =
                Sql.of("select setting_value from information_schema.settings where setting_name = 'QUERY_TIMEOUT'");
        try (Connection connection = StandIn.of("jdbc:h2:mem:", "Microsoft SQL Server", UnaryOperator.identity())
                .getConnection()) {
            assertThat(Statements.on(connection, Lease.DEFAULT, null, false).query(timeout, row -> row.getLong(1)))
                    .containsExactly(3000L);
        }
    }

    @Test
    @Tag("thorough")
    void mariadb_behind_a_proxy_that_greets_as_mysql_keeps_keys() throws Exception {
        Assumptions.assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        try (MySqlServer server = MySqlServer.start(Make.MARIADB)) {
            DataSource proxy = StandIn.of(Nodes.settled(server.url()), "MySQL", UnaryOperator.identity());
            try (JdbcLocks locks = JdbcLocks.connect(proxy)) {
                Claimed relay = new Claimed(locks, "relay");

                assertThat(relay.await().token()).isPositive();
                relay.end();
            }
        }
    }

    @Test
    void an_unchecked_exception_of_a_data_source_is_reported() {
        assertThat(firstProblem(StandIn.throwing(new IllegalStateException("No tenant is chosen"))))
                .isEqualTo("CONNECTING DATABASE_ERROR");
        assertThat(firstProblem(StandIn.throwing(new RuntimeException(new SQLException("Wrong password", "28000")))))
                .isEqualTo("REFUSED AUTHENTICATION");
    }

    @Test
    void the_same_error_on_another_connection_is_the_same_problem() {
        assertThat(Problems.of(new SQLException("(conn=9) Unknown database", "42000", 1049), "db"))
                .isEqualTo(Problems.of(new SQLException("(conn=10) Unknown database", "42000", 1049), "db"));
    }

    @ParameterizedTest
    @CsvSource({
        "MySQL's max_user_connections, 42000, 1226, CONNECTING TOO_MANY_CONNECTIONS",
        "MySQL's unknown database, 42000, 1049, CONNECTING NO_DATABASE",
        "MySQL's access to the database, 42000, 1044, CONNECTING NO_DATABASE",
        "MySQL's missing grant, 42000, 1142, REFUSED STATEMENT_REFUSED",
        "Azure's unavailable database, S0001, 40613, CONNECTING UNREACHABLE",
        "the same with X/Open states, 42000, 40613, CONNECTING UNREACHABLE",
        "SQL Server's full log, S0002, 9002, CONNECTING DATABASE_ERROR",
        "SQL Server's query timeout, HY008, 0, CONNECTING LOCKED",
        "SQL Server's log-in, S0001, 18456, REFUSED AUTHENTICATION",
        "SQL Server's missing grant, S0005, 229, REFUSED STATEMENT_REFUSED",
        "SQL Server's secondary, S0002, 3906, REFUSED READ_ONLY",
        "Oracle's log-in, 72000, 1017, REFUSED AUTHENTICATION",
        "Oracle's missing table, 42000, 942, REFUSED STATEMENT_REFUSED",
        "Postgres's full disk, 53100, 0, CONNECTING DATABASE_ERROR",
        "Postgres's shutdown, 57P03, 0, CONNECTING UNREACHABLE"
    })
    void each_error_has_its_own_condition(String what, String state, int number, String condition) {
        assertThat(firstProblem(StandIn.throwing(new SQLException(what, state, number))))
                .isEqualTo(condition);
    }

    @ParameterizedTest
    @CsvSource({"57P03, false, true", "57P03, true, false", "28000, false, false"})
    void only_a_node_with_a_temporary_problem_promises_to_try_again(String state, boolean isVisitor, boolean promises) {
        try (JdbcLocks locks = JdbcLocks.builder()
                .node(Node.named(isVisitor ? TableDirectory.VISITOR : "a"))
                .dataSource(StandIn.throwing(new SQLException("no", state)))
                .connect()) {
            Condition condition =
                    Nodes.awaitCondition(locks, now -> now.problem().isPresent());

            assertThat(condition.problem().orElseThrow().remedy().contains("tries again"))
                    .isEqualTo(promises);
        }
    }

    private static String firstProblem(DataSource source) {
        try (JdbcLocks locks = JdbcLocks.connect(source)) {
            Condition condition =
                    Nodes.awaitCondition(locks, now -> now.problem().isPresent());
            return condition.phase() + " " + condition.problem().orElseThrow().code();
        }
    }

    /** Firebird 3 is such a database. */
    @Test
    @Tag("thorough")
    void an_unknown_database_that_inserts_only_single_rows_gets_many_keys_and_messages() throws Exception {
        DataSource database = StandIn.of(
                "jdbc:h2:mem:single;DB_CLOSE_DELAY=-1", "Firebird", text -> text.replace("), (", ") unknown token ("));
        try (JdbcLocks locks = JdbcLocks.builder()
                .dataSource(database)
                .portable()
                .lease(Lease.of(Duration.ofSeconds(8)))
                .connect()) {
            List<String> names = List.of("a", "b", "c", "d", "e", "f", "g", "h");
            List<Claimed> claims =
                    names.stream().map(key -> new Claimed(locks, key)).toList();
            for (Claimed claim : claims) {
                claim.end();
            }

            List<String> heard = new CopyOnWriteArrayList<>();
            var _ = locks.messages().orElseThrow().listen(heard::add);
            names.forEach(locks.messages().orElseThrow()::send);
            await().atMost(Duration.ofMinutes(1)).until(() -> heard.containsAll(names));
        }
    }

    @Test
    @Tag("thorough")
    void tables_that_the_application_is_creating_delay_no_start_on_mariadb() throws Exception {
        Assumptions.assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        ExecutorService reports = Executors.newCachedThreadPool();
        try (MySqlServer server = MySqlServer.start(Make.MARIADB)) {
            String url = Nodes.settled(server.url());
            for (int i = 0; i < 12; i++) {
                String report = "create table report" + i + " as select sleep(600) as total";
                var _ = reports.submit(() -> {
                    Administrator.execute(url, report);
                    return report;
                });
            }
            String building = "select count(*) from information_schema.processlist where state = 'User sleep'";
            await().atMost(Duration.ofMinutes(1)).until(() -> Administrator.number(url, building) == 12);

            try (JdbcLocks locks = JdbcLocks.connect(url)) {
                new Claimed(locks, "relay").end();
            }
        } finally {
            reports.shutdownNow();
        }
    }
}
