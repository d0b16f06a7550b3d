package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.Nodes;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.postgres.internal.schema.Timeline;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Functions that a hosted Postgres refuses, in a database where they were replaced by some that do the same. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class HostedServerTest {
    private static final Key KEY = Key.of("relay");
    private static final String REFUSED =
            " language plpgsql as $$ begin raise exception using errcode = '55000', message = 'wal_level must be set"
                    + " to ''logical''', hint = 'WAL control functions cannot be executed when wal_level < logical.';"
                    + " end $$";

    private final Nodes nodes = new Nodes();
    private final String name = nodes.server.newDatabase();
    private final String url = nodes.server.url(name);

    @AfterEach
    void closeAll() {
        nodes.close();
        nodes.server.dropDatabase(name);
    }

    private void execute(String... all) throws SQLException {
        try (Connection admin = nodes.server.connect(name);
                Statement statement = admin.createStatement()) {
            statement.execute("set allow_system_table_mods = on");
            for (String sql : all) {
                statement.execute(sql);
            }
        }
    }

    private void replace(String function, String type, String by) throws SQLException {
        execute(
                "alter function pg_catalog." + function + " rename to "
                        + function.replaceFirst("\\(.*", "_of_the_server"),
                "create function pg_catalog." + function + " returns " + type + by);
    }

    private void refuseLog() throws SQLException {
        replace("pg_current_wal_lsn()", "pg_lsn", REFUSED);
    }

    private void refuseControlFile() throws SQLException {
        execute("alter function pg_catalog.pg_control_recovery() rename to pg_control_recovery_of_the_server");
    }

    private Timeline timeline() throws SQLException {
        try (Connection connection = nodes.server.connect(name)) {
            return Timeline.of(connection);
        }
    }

    private Problem problemOf(PostgresLocks.Builder builder) throws Exception {
        return Nodes.awaitRefusal(nodes.open(builder.url(url)));
    }

    @Test
    void without_functions_of_the_log_the_timeline_is_read_from_the_control_file() throws Exception {
        assertThat(timeline()).isEqualTo(Timeline.OF_LOG);
        refuseLog();
        assertThat(timeline()).isEqualTo(Timeline.OF_CONTROL_FILE);

        nodes.start(nodes.open(nodes.builder("a").url(url).ledger()), KEY);

        assertThat(nodes.awaitStart().term().token()).isPositive();
    }

    @Test
    void a_server_that_tells_no_timeline_serves_without_a_ledger_only() throws Exception {
        refuseLog();
        refuseControlFile();
        assertThat(timeline()).isEqualTo(Timeline.UNKNOWN);

        nodes.start(nodes.open(nodes.builder("a").url(url)), KEY);

        assertThat(nodes.awaitStart().term().token()).isPositive();
        nodes.close();
        // The backend of the first node may still be there. In its namespace, the refusal would be LEDGER_NOT_KEPT.
        Namespace another = new Namespace("another");
        Problem problem = problemOf(nodes.builder("b").namespace(another).ledger());
        assertThat(problem.code()).isEqualTo("NO_TIMELINE");
        assertThat(problem.remedy()).contains("rds.logical_replication=1");
    }

    /** Before a key is taken, not when it is to start. */
    @Test
    void a_server_whose_log_takes_no_message_is_refused_with_the_setting_that_helps() throws Exception {
        execute(
                "alter function pg_catalog.pg_logical_emit_message(boolean, text, text, boolean) rename to emit_message",
                "create function pg_catalog.pg_logical_emit_message(boolean, text, text) returns pg_lsn" + REFUSED);

        Problem problem = problemOf(nodes.builder("a"));

        assertThat(problem.code()).isEqualTo("FUNCTION_REFUSED");
        assertThat(problem.remedy()).contains("rds.logical_replication=1");
    }

    /** The server reports this with the same SQLSTATE as a refused function. */
    @Test
    void a_database_that_allows_no_connections_gets_its_own_remedy() throws Exception {
        nodes.execute("alter database " + name + " allow_connections false");

        Problem problem = problemOf(nodes.builder("a"));

        assertThat(problem.code()).isEqualTo("CONNECTION_REFUSED");
        assertThat(problem.remedy()).contains("allow_connections true");
    }

    /** Else its tokens would be lower than those of other roles. */
    @Test
    void a_role_that_may_not_ask_for_the_timeline_is_told_so() throws Exception {
        String role = "role_of_" + name;
        execute(
                "create role " + role + " login password 'x'",
                "revoke execute on function pg_walfile_name(pg_lsn) from public");
        String log = "jdbc:postgresql://127.0.0.1:" + nodes.server.port() + "/" + name + "?password=x&user=" + role;
        try (Connection connection = DriverManager.getConnection(log)) {
            assertThat(Timeline.of(connection)).isEqualTo(Timeline.OF_CONTROL_FILE);
            execute("revoke execute on function pg_control_recovery() from public");
            assertThatThrownBy(() -> Timeline.of(connection))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(Problems.of(e, "").code()).isEqualTo("PRIVILEGE"));
        } finally {
            execute("drop role " + role);
        }
    }

    /** They speak the protocol, and their locks may exclude nobody. */
    @Test
    void what_only_speaks_the_protocol_is_refused_by_name() throws Exception {
        for (String version : new String[] {
            "CockroachDB CCL v25.1.0 (x86_64-pc-linux-gnu, built 2025/02/13)",
            "PostgreSQL 15.2-YB-2.25.0.0-b0 on x86_64-pc-linux-gnu, 64-bit"
        }) {
            execute("alter function pg_catalog.version() rename to version_of_the_server");
            execute("create function pg_catalog.version() returns text language sql as $$ select '" + version + "' $$");

            Problem problem = problemOf(nodes.builder("a"));

            assertThat(problem.code()).isEqualTo("NOT_POSTGRES");
            assertThat(problem.what()).contains(version);
            execute("drop function pg_catalog.version()");
            execute("alter function pg_catalog.version_of_the_server() rename to version");
        }
    }
}
