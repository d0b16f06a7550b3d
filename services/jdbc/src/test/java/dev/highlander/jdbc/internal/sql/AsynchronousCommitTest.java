package dev.highlander.jdbc.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.protocol.Request.Tokens;
import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import dev.highlander.lock.Namespace;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.jdbc.PgConnection;

/**
 * Postgres has {@code synchronous_commit = off}, and a backend crashes. The last commits are lost then, although the start of
 * the server stays the same. Trust must not rest on such a commit.
 */
@Tag("slow")
final class AsynchronousCommitTest {
    /** Notes the setting with which a change is committed. */
    private static final String NOTE = """
            create table committed (what text, synchronously text);
            create function note() returns trigger language plpgsql as $$ begin
              insert into committed values (tg_table_name, current_setting('synchronous_commit'));
              return null;
            end $$;
            create constraint trigger node after update on highlander_node
              deferrable initially deferred for each row execute function note();
            create constraint trigger key after update on highlander_key
              deferrable initially deferred for each row execute function note();
            """;

    /** Raises a warning that says nothing about the commit. */
    private static final String WARN = """
            create function warn() returns trigger language plpgsql as $$ begin
              raise warning 'audited';
              return null;
            end $$;
            create trigger job after insert or update on highlander_job execute function warn();
            """;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void never_confirms_a_heartbeat_or_a_take(boolean isPortable) throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        try (Connection connection = DriverManager.getConnection(server.url(server.newDatabase()));
                Statement plain = connection.createStatement()) {
            plain.execute("set synchronous_commit = off");
            Tables tables = TablesTest.open(connection, false, isPortable);
            String incarnation = ((Reply.ServerRead) tables.execute(new Request.ReadServer()))
                    .server()
                    .incarnation();
            plain.execute(NOTE);
            tables.execute(new Request.Enter("run"));
            tables.execute(new Request.CreateAndFindFree(Map.of("key", "key")));

            assertThat(tables.execute(new Request.Beat("run", incarnation, 0, 1, 0)))
                    .isEqualTo(new Reply.Rows(1));
            assertThat(tables.execute(new Request.Take("run", incarnation, 0, Map.of("key", new Tokens(0, 1)))))
                    .isEqualTo(new Reply.Keys(Map.of("key", 1L)));

            List<String> committed = new ArrayList<>();
            try (ResultSet row = plain.executeQuery("select what || ' ' || synchronously from committed")) {
                while (row.next()) {
                    committed.add(row.getString(1));
                }
            }
            assertThat(committed).containsExactly("highlander_node on", "highlander_key on");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "stringtype=unspecified",
                "preferQueryMode=simple&prepareThreshold=-1",
                "preferQueryMode=extendedForPrepared",
                "preferQueryMode=extendedCacheEverything",
                "preferQueryMode=extendedCacheEverything&prepareThreshold=-1",
                "prepareThreshold=-1",
                "autosave=always&cleanupSavepoints=true",
                "defaultRowFetchSize=1"
            })
    void no_option_of_the_driver_parts_a_statement_from_its_limits(String option) throws Exception {
        Sql limits = Sql.of("select current_setting('lock_timeout') || ' ' || current_setting('synchronous_commit')");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(PostgresServer.shared(18).url() + "&" + option);
            pool.setConnectionInitSql("set synchronous_commit = off");
            pool.setMaximumPoolSize(1);
            try (Connection borrowed = pool.getConnection()) {
                PgConnection driver = borrowed.unwrap(PgConnection.class);
                List<Object> before = List.of(driver.getPrepareThreshold(), driver.getForceBinary());
                Statements statements = Statements.at(borrowed, new TableLocation(Dialect.POSTGRES, "", "-"));

                for (int use = 0; use < 7; use++) { // the driver prepares a statement at its fifth use
                    assertThat(statements.query(limits, row -> row.getString(1)))
                            .containsExactly("1s on");
                }
                assertThat(before).containsExactly(driver.getPrepareThreshold(), driver.getForceBinary());
            }
        }
    }

    /** A cancelled wait for a standby makes a commit asynchronous too, and the server says so only by a warning. */
    @Test
    @Tag("thorough")
    void never_confirms_a_jobs_record_that_the_synchronous_standby_lacks() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Connection connection = DriverManager.getConnection(server.url());
                Statement plain = connection.createStatement();
                Connection other = DriverManager.getConnection(server.url());
                Statement administrator = other.createStatement()) {
            plain.execute(Dialect.POSTGRES.create(SideTable.JOBS) + ";" + WARN);
            plain.execute("set client_min_messages = error");
            JobTable jobs = new JobTable(connection, new TableLocation(Dialect.POSTGRES, "", "-"), Namespace.DEFAULT);
            server.setting("synchronous_standby_names", "away");
            administrator.execute("checkpoint"); // Commits wait only once the checkpointer has read the setting.

            for (String expected : List.of("", "begun")) { // the second write confirms the first
                FutureTask<Boolean> write = new FutureTask<>(() -> jobs.replace("id", expected, "begun"));
                new Thread(write).start();
                await().atMost(Duration.ofMinutes(2)).until(() -> {
                    try (ResultSet cancelled = administrator.executeQuery(
                            "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'"
                                    + " and backend_type = 'client backend'")) {
                        return cancelled.next() || write.isDone();
                    }
                });
                assertThatThrownBy(write::get, "expecting '%s'", expected).hasCauseInstanceOf(SQLWarning.class);
            }

            server.setting("synchronous_standby_names", "");
            assertThat(jobs.replace("id", "begun", "begun")).isTrue();
        }
    }
}
