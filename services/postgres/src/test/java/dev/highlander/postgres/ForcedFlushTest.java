package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Singleton;
import dev.highlander.embedded.Pgpool;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Key;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens and synchronous heartbeats wait for the server's log, and leave no message in it for a consumer of changes. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class ForcedFlushTest {
    private static final Key KEY = Key.of("relay");

    /** In the protocol of pgoutput, I is an inserted row and M a message. B, C and R only frame them. */
    private static final String CHANGES =
            "select string_agg(kind, '') from pg_logical_slot_get_binary_changes('consumer',"
                    + " null, null, 'proto_version', '1', 'publication_names', 'orders', 'messages', 'true'),"
                    + " chr(get_byte(data, 0)) kind where kind not in ('B', 'C', 'R')";

    static Set<Integer> majors() {
        return PostgresServer.majors().tailSet(14);
    }

    /** The server waits for its standbys only after it has flushed the commit, so that wait shows both. */
    @ParameterizedTest
    @MethodSource("majors")
    void only_starts_and_synchronous_heartbeats_wait_for_the_standby_and_a_slot_gets_no_message(int major)
            throws Exception {
        try (PostgresServer server = PostgresServer.builder()
                        .major(major)
                        .setting("wal_level", "logical")
                        .setting("log_statement", "all")
                        .setting("autovacuum", "off")
                        .start();
                Nodes nodes = new Nodes(server)) {
            nodes.execute("create role app login password 'x'; revoke usage on language plpgsql from public;"
                    + " create table orders (id int); create publication orders for table orders");
            nodes.execute("select pg_create_logical_replication_slot('consumer', 'pgoutput')");

            requireStandby(nodes);
            Singleton first = nodes.startFirst(nodes.open(asApp(nodes, "a")), KEY);
            awaitWaitOf(nodes, "a");
            assertThat(nodes.nobodyElseStarted()).isTrue();

            PostgresLocks beating = nodes.open(asApp(nodes, "beating").synchronousHeartbeats());
            Nodes.awaitReady(beating);
            awaitWaitOf(nodes, "beating");
            server.setting("synchronous_standby_names", "");
            beating.close();
            nodes.awaitStartOn("a");

            nodes.start(nodes.open(asApp(nodes, "b")), KEY);
            await("a token made in advance")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> Files.readString(server.logFile()).contains("*/ select (("));
            first.close();
            nodes.awaitStartOn("b");

            nodes.execute("insert into orders values (1)");
            assertThat(nodes.ask(CHANGES)).isEqualTo("I");
        }
    }

    /** Between a commit and its Sync, no timeout of the server runs. The first text is in a request for tokens, and the second in a connect. */
    @ParameterizedTest
    @ValueSource(strings = {"with held as", "savepoint highlander"})
    void a_session_that_is_cut_off_at_the_end_of_a_request_ends(String text) throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Nodes nodes = new Nodes(server);
                SilentProxy proxy = new SilentProxy(server.port())) {
            proxy.fallSilentAfter(text);

            nodes.open(nodes.builder("a").url(server.url(proxy.port())).lease(Nodes.SHORT_LEASE));

            await("the cut").atMost(Nodes.TIMEOUT).until(proxy::isSilent);
            await("the end of the session")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> nodes.ask("select 1 from pg_stat_activity where application_name = 'a'")
                            .isEmpty());
        }
    }

    /** The name is a parameter of each heartbeat, and the driver writes it into the text of a simple query. */
    @Test
    @SuppressWarnings("try") // the standby only has to run
    void a_backslash_in_the_schema_of_the_ledger_causes_no_warning() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                PostgresServer standby =
                        PostgresServer.builder().standbyOf(server).start();
                Nodes nodes = new Nodes(server)) {
            server.setting("synchronous_standby_names", "*");
            nodes.execute("create schema \"a\\b\"; alter database postgres set standard_conforming_strings = off");

            nodes.start(nodes.open(nodes.builder("a").ledger("a\\b").synchronousHeartbeats()), KEY);

            assertThat(nodes.awaitStart().term().key()).isEqualTo(KEY);
        }
    }

    @Test
    void a_token_that_fails_leaves_the_session_with_its_other_keys() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Nodes nodes = new Nodes(server)) {
            assertSessionOutlastsFailedToken(nodes, server.url());
        }
    }

    @Test
    @Tag("drills")
    @EnabledIf(value = "dev.highlander.embedded.Pgpool#isInstalled", disabledReason = "There is no pgpool on the PATH.")
    void behind_pgpool_a_token_may_fail_too_and_a_start_waits_for_the_standby(@TempDir Path directory)
            throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                PostgresServer replica =
                        PostgresServer.builder().standbyOf(server).start();
                Pgpool pgpool = Pgpool.start(List.of(server, replica), directory, Pgpool.READS_FROM_REPLICA);
                Nodes nodes = new Nodes(server)) {
            replica.pauseReplay();
            assertSessionOutlastsFailedToken(nodes, pgpool.url("postgres"));

            requireStandby(nodes);
            nodes.startFirst(nodes.open(nodes.builder("b").url(pgpool.url("postgres"))), Key.of("third"));
            awaitWaitOf(nodes, "b");
            assertThat(nodes.nobodyElseStarted()).isTrue();
            server.setting("synchronous_standby_names", "");
            nodes.awaitStartOn("b");
        }
    }

    /** Inside a failed transaction, the session's next check would fail. */
    private static void assertSessionOutlastsFailedToken(Nodes nodes, String url) throws Exception {
        nodes.execute("""
                create table failing ();
                set allow_system_table_mods = on;
                alter function pg_logical_emit_message(boolean, text, text, boolean) rename to emit;
                create function pg_catalog.pg_logical_emit_message(boolean, text, text) returns pg_lsn language plpgsql
                as $$ begin if exists (table failing) then raise out_of_memory; end if; return emit($1, $2, $3); end $$""");
        PostgresLocks locks = nodes.open(nodes.builder("a").url(url));
        nodes.startFirst(locks, KEY);
        nodes.awaitStart();
        String session = "select pid from pg_stat_activity where application_name = 'a'";
        String backend = nodes.ask(session);
        nodes.execute("insert into failing default values");

        var problem = Nodes.nextProblem(locks);
        nodes.start(locks, Key.of("other"));
        await().atMost(Nodes.TIMEOUT).until(problem::isDone);
        assertThat(nodes.nobodyElseStarted()).isTrue();
        nodes.execute("delete from failing");

        assertThat(nodes.awaitStart().term().key()).isEqualTo(Key.of("other"));
        assertThat(nodes.ask(session)).isEqualTo(backend);
    }

    private static PostgresLocks.Builder asApp(Nodes nodes, String node) {
        return nodes.builder(node).url("postgres://app:x@127.0.0.1:" + nodes.server.port() + "/postgres");
    }

    private static void requireStandby(Nodes nodes) throws SQLException {
        nodes.server.setting("synchronous_standby_names", "away");
        nodes.execute("checkpoint"); // Commits wait only once the checkpointer has read the setting.
    }

    private static void awaitWaitOf(Nodes nodes, String node) {
        String waits =
                "select 1 from pg_stat_activity where wait_event = 'SyncRep' and application_name = '" + node + "'";
        await("a commit of " + node + " that waits")
                .atMost(Nodes.TIMEOUT)
                .until(() -> !nodes.ask(waits).isEmpty());
    }
}
