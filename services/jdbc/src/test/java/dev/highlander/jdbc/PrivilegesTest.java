package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.connection.UrlConnector;
import dev.highlander.jdbc.internal.sql.TableDirectory;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Notes;
import dev.highlander.spi.OutputStore;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A user lacks a privilege. Notes that it may not read must not count as empty, because paused keys would run. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class PrivilegesTest {
    private static final String ID = UUID.randomUUID().toString();
    private static final String GRANT = "grant select on highlander_note to ORDINARY";

    private final String database = "jdbc:h2:mem:" + UUID.randomUUID();
    private final String administrator = database + ";DB_CLOSE_DELAY=-1";
    private final String ordinary = database + ";USER=" + JdbcContract.USER;

    @BeforeEach
    void grant() throws Exception {
        JdbcContract.administer(administrator, "h2", "create user " + JdbcContract.USER + " password ''");
        Administrator.execute(
                Nodes.settled(administrator), "grant select, insert on highlander_here to " + JdbcContract.USER);
    }

    private void revoke(String privileges) throws Exception {
        Administrator.execute(administrator, "revoke " + privileges + " on highlander_note from " + JdbcContract.USER);
    }

    private static Notes listenedTo(JdbcLocks locks) {
        Notes notes = locks.notes().orElseThrow();
        notes.listen(all -> {});
        return notes;
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(2, TimeUnit.MINUTES);
    }

    private Object readByVisitor() throws InterruptedException {
        return new TableDirectory(new UrlConnector(ordinary, new Properties()), null, false).notes(Namespace.DEFAULT);
    }

    @Test
    void a_node_takes_no_key_until_it_may_read_the_notes() throws Exception {
        revoke("all");
        try (JdbcLocks locks = JdbcLocks.connect(ordinary)) {
            listenedTo(locks);
            Claimed relay = new Claimed(locks, "relay");

            Condition refused = Nodes.awaitCondition(locks, now -> now.phase() == Phase.REFUSED || relay.isStartable());
            assertThat(refused.problem().toString()).contains(GRANT, "NOTES_DENIED");
            assertThat(relay.isStartable()).isFalse();

            Administrator.execute(administrator, GRANT);
            relay.end();
            Nodes.awaitCondition(locks, Condition.ready()::equals);
        }
    }

    @Test
    void a_node_that_has_read_the_notes_goes_on_and_shows_the_problem_until_a_read_succeeds() throws Exception {
        try (JdbcLocks locks = JdbcLocks.connect(ordinary)) {
            Notes notes = listenedTo(locks);
            new Claimed(locks, "first").end();
            revoke("all");

            assertThatThrownBy(() -> await(notes.load()))
                    .cause()
                    .isInstanceOf(LocksUnavailableException.class)
                    .hasMessageContaining(GRANT);
            new Claimed(locks, "second").end();
            assertThat(Nodes.awaitProblem(locks, "NOTES_DENIED").phase()).isEqualTo(Phase.READY);

            Administrator.execute(administrator, GRANT);
            assertThat(await(notes.load())).contains(Map.of());
            Nodes.awaitCondition(locks, Condition.ready()::equals);
        }
    }

    @Test
    void a_node_needs_only_select_and_then_cannot_write_notes() throws Exception {
        revoke("insert, update, delete");
        try (JdbcLocks operator = JdbcLocks.connect(administrator);
                JdbcLocks locks = JdbcLocks.connect(ordinary)) {
            await(operator.notes().orElseThrow().replace(ID, "", "paused"));
            Notes notes = listenedTo(locks);
            new Claimed(locks, "relay").end();

            assertThatThrownBy(() -> await(notes.replace(ID, "paused", "resumed")))
                    .cause()
                    .isInstanceOf(LocksUnavailableException.class)
                    .hasMessageContaining("grant select, insert, update, delete on highlander_note to ORDINARY");
            assertThat(await(notes.load())).contains(Map.of(ID, "paused"));
            Nodes.awaitCondition(locks, Condition.ready()::equals);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"txid_current", "pg_is_in_recovery"})
    @Tag("thorough")
    void the_remedy_for_a_revoked_function_of_postgres_is_its_grant(String function) throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String name = server.newDatabase();
        String url = server.url(name);
        Administrator.execute(
                url,
                "create role of_" + name + " login password 'x'",
                "grant create on schema public to of_" + name,
                "revoke execute on function " + function + " from public");
        try (JdbcLocks locks = JdbcLocks.connect(url + "&password=x&user=of_" + name)) {
            Nodes.awaitCondition(locks, Condition::isReached);
            assertThatThrownBy(() -> locks.jobRecords().readAll()).hasMessageContaining(function);

            String remedy = locks.jobRecords().absence().orElseThrow().remedy();

            Administrator.execute(url, remedy.split("\"", -1)[1]);
            assertThat(locks.jobRecords().readAll()).isEmpty();
        }
    }

    @Test
    @Tag("thorough")
    void a_table_that_is_not_created_for_another_reason_than_rights_names_that_reason() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String url = server.url(server.newDatabase());
        try (JdbcLocks locks = JdbcLocks.connect(url + "&currentSchema=nowhere")) {
            assertThat(Nodes.awaitProblem(locks, "TABLES_MISSING").problem().toString())
                    .contains("no schema has been selected");
        }
        try (JdbcLocks locks = JdbcLocks.connect(url)) {
            assertThat(locks.jobRecords().readAll()).isEmpty();
            Administrator.execute(
                    url,
                    "drop table if exists highlander_job, highlander_output",
                    "create domain highlander_job as int",
                    "create domain highlander_output as int");

            assertThat(locks.jobRecords().absence().toString()).contains("already exists");
            assertThatThrownBy(() ->
                            OutputStore.beside(locks.jobRecords()).orElseThrow().version(Key.of("backup")))
                    .hasMessageContaining("already exists");
        }
    }

    @Test
    void a_visitor_is_told_the_grant() throws Exception {
        revoke("all");

        assertThatThrownBy(this::readByVisitor)
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining(GRANT);
    }

    @Test
    void a_missing_table_of_notes_stores_nothing_and_keeps_no_node_from_a_key() throws Exception {
        Administrator.execute(administrator, "drop table highlander_note");
        try (JdbcLocks locks = JdbcLocks.connect(ordinary)) {
            Notes notes = listenedTo(locks);
            new Claimed(locks, "relay").end();

            assertThat(await(notes.load())).isEmpty();
            assertThat(readByVisitor()).isEqualTo(Optional.empty());
            assertThatThrownBy(() -> await(notes.replace(ID, "", "paused")))
                    .hasCauseInstanceOf(LocksUnavailableException.class);
            assertThat(Nodes.awaitProblem(locks, "TABLES_UNREADABLE").phase()).isEqualTo(Phase.READY);
        }
    }

    /** A node that may send heartbeats but could take no key says so, even before it wants one. */
    @ParameterizedTest
    @ValueSource(strings = {"update on highlander_key", "insert on highlander_key", "delete on highlander_node"})
    void a_missing_privilege_is_named_at_the_start(String privilege) throws Exception {
        Administrator.execute(administrator, "revoke " + privilege + " from " + JdbcContract.USER);
        try (JdbcLocks locks = connect()) {
            assertThat(Nodes.awaitProblem(locks, "STATEMENT_REFUSED").phase()).isEqualTo(Phase.REFUSED);
        }
    }

    @Test
    @Tag("thorough")
    void a_revoked_privilege_is_named_until_it_is_granted_again() throws Exception {
        try (JdbcLocks locks = connect()) {
            Nodes.awaitCondition(locks, Condition.ready()::equals);

            Administrator.execute(administrator, "revoke update on highlander_key from " + JdbcContract.USER);
            assertThat(Nodes.awaitProblem(locks, "STATEMENT_REFUSED").phase()).isEqualTo(Phase.REFUSED);

            Administrator.execute(administrator, "grant update on highlander_key to " + JdbcContract.USER);
            Nodes.awaitCondition(locks, Condition.ready()::equals);
        }
    }

    @Test
    void a_node_that_may_not_read_messages_takes_keys_and_says_what_it_misses() throws Exception {
        Administrator.execute(administrator, "revoke all on highlander_message from " + JdbcContract.USER);
        try (JdbcLocks locks = connect()) {
            new Claimed(locks, "relay").end();

            assertThat(Nodes.awaitProblem(locks, "TABLES_UNREADABLE").phase()).isEqualTo(Phase.READY);
        }
    }

    private JdbcLocks connect() {
        return JdbcLocks.builder()
                .url(database)
                .user(JdbcContract.USER)
                .password("")
                .lease(Lease.of(Duration.ofSeconds(8)))
                .connect();
    }
}
