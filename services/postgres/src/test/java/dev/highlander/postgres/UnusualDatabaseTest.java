package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.PgBouncer;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What a database may have set for all sessions, and functions of its own that are found before the server's. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class UnusualDatabaseTest {
    private static final Key KEY = Key.of("relay");

    private final Nodes nodes = new Nodes();
    private final String name = nodes.server.newDatabase();
    private final String url = nodes.server.url(name);

    @BeforeEach
    void make() throws SQLException {
        try (Connection admin = nodes.server.connect(name);
                Statement statement = admin.createStatement()) {
            statement.execute("create schema app");
            statement.execute("create view app.pg_locks as select 1 as one");
            statement.execute("create function app.pg_notify(text, text) returns void language sql as 'select'");
            statement.execute("create function app.md5(text) returns text language sql as $$ select 'other' $$");
            statement.execute("create function app.lpad(text, int, text) returns text language sql as 'select $1'");
            for (String setting : List.of(
                    "search_path = app, pg_catalog",
                    "quote_all_identifiers = on",
                    "default_transaction_isolation = 'serializable'",
                    "default_transaction_deferrable = on",
                    "standard_conforming_strings = off",
                    "array_nulls = off",
                    "client_min_messages = log",
                    "log_min_duration_statement = 0",
                    "transform_null_equals = on",
                    "datestyle = 'SQL, DMY'",
                    "idle_in_transaction_session_timeout = '100ms'")) {
                statement.execute("alter database " + name + " set " + setting);
            }
        }
    }

    @AfterEach
    void closeAll() {
        nodes.close();
        nodes.server.dropDatabase(name);
    }

    @Test
    void a_node_runs_its_key_and_gives_it_back() throws Exception {
        runAndRead(url);
    }

    @Test
    void the_servers_functions_come_first_behind_a_pooler_too(@TempDir Path directory) throws Exception {
        assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
        // The check of a pooler has a transaction open while a busy machine may pause.
        nodes.execute("alter database " + name + " reset idle_in_transaction_session_timeout");
        try (PgBouncer pooler = PgBouncer.start(nodes.server, "session", directory, Map.of())) {
            runAndRead(pooler.url(name));
            nodes.close();
        }
    }

    private void runAndRead(String url) throws Exception {
        PostgresLocks locks = nodes.open(nodes.builder("a").url(url));
        nodes.start(locks, KEY).close();
        nodes.start(locks, KEY);

        assertThat(nodes.awaitStart().term().isHeld()).isTrue();
        assertThat(locks.condition()).isEqualTo(Condition.ready());
        assertThat(ListedKeys.read(DatabaseUrl.parse(url), nodes.namespace, Duration.ofSeconds(10)))
                .singleElement()
                .satisfies(status -> assertThat(status.state()).isEqualTo(KeyDirectory.State.RUNNING));
    }

    @Test
    void a_node_with_a_ledger_does_so_too_and_makes_it_where_the_search_path_begins() throws Exception {
        PostgresLocks locks = nodes.open(nodes.builder("a").url(url).ledger());
        nodes.start(locks, KEY);

        assertThat(nodes.awaitStart().term().isHeld()).isTrue();
        assertThat(locks.condition()).isEqualTo(Condition.ready());
        assertThat(PostgresLedger.history(DatabaseUrl.parse(url), nodes.namespace, Optional.of(KEY), 5))
                .hasSize(1);
        try (Connection admin = nodes.server.connect(name);
                Statement statement = admin.createStatement();
                var row =
                        statement.executeQuery("select schemaname from pg_tables where tablename like 'highlander%'")) {
            row.next();
            assertThat(row.getString(1)).isEqualTo("app");
        }
    }

    /** The server keeps the names of sessions in ASCII. */
    @Test
    void the_holder_has_the_name_that_it_was_given() throws Exception {
        PostgresLocks locks = nodes.open(nodes.builder("węzeł").url(url));
        nodes.start(locks, KEY);
        nodes.awaitStart();

        assertThat(locks.holder(KEY))
                .succeedsWithin(Nodes.TIMEOUT)
                .satisfies(holder -> assertThat(holder.orElseThrow().node()).isEqualTo("węzeł"));
        assertThat(ListedKeys.read(DatabaseUrl.parse(url), nodes.namespace, Duration.ofSeconds(10)))
                .singleElement()
                .satisfies(status ->
                        assertThat(status.holder().orElseThrow().node()).isEqualTo("węzeł"));
    }
}
