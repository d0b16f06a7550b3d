package dev.highlander.compatibility;

import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import dev.highlander.postgres.PostgresLedger;
import dev.highlander.postgres.PostgresLocks;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** The locks and notifications of a node, as nodes of other versions see them in their database. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class PromisedDatabaseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String CHANNEL = "highlander_fc7cb8c212ba7349"; // of the namespace "default"

    private final SortedSet<String> lines = new TreeSet<>();
    private Database database;

    @BeforeEach
    void listen() throws SQLException {
        database = new Database();
        database.execute("listen \"" + CHANNEL + "\"");
    }

    @AfterEach
    void drop() throws SQLException {
        database.close();
    }

    @Test
    void earlier_nodes_without_a_ledger_understand_this_version() throws Exception {
        runOnce(PostgresLocks.builder());

        Promises.in("postgres.txt").areAmong(lines);
    }

    @Test
    void earlier_nodes_with_a_ledger_understand_this_version() throws Exception {
        runOnce(PostgresLocks.builder().ledger().listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));

        Promises.in("postgres-ledger.txt").areAmong(lines);
    }

    @Test
    void the_mark_of_a_node_that_can_use_only_some_tables_stays() throws Exception {
        database.execute("create table highlander_jobs (); create schema orders; create schema billing");
        for (String schema : List.of("orders", "billing")) {
            database.execute(String.join(";", PostgresLedger.jobRecords(schema, List.of())));
        }
        try (PostgresLocks locks = PostgresLocks.builder().url(database.url()).connect()) {
            await().atMost(TIMEOUT).until(() -> locks.condition().isReached());
            lines.addAll(database.query("select mode, classid, objid, objsubid from pg_locks l join pg_database d"
                    + " on d.oid = l.database where locktype = 'advisory' and datname = current_database()"
                    + " and objsubid = 2")); // a new session also takes two random locks of the other kind for a moment
        }

        Promises.in("postgres-marks.txt").areExactly(lines);
    }

    /** A node begins a term, is asked who it is, and ends the term. */
    private void runOnce(PostgresLocks.Builder node) throws Exception {
        String url = database.url();
        node.url(url).node(Node.named("node-a")).lease(Lease.of(Duration.ofSeconds(2)));
        try (PostgresLocks locks = node.connect()) {
            try (Hints hints = new Hints(locks)) {
                hints.send(Hints.TEXT);
            }
            Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
            try (Singleton relay = highlander.start(
                    Key.of("mail-relay"), highlander.task("relay", term -> new CountDownLatch(1).await()))) {
                Optional<Term> term;
                do { // a pause of the machine can end the term
                    relay.awaitRunning(TIMEOUT);
                    term = relay.term();
                    lines.addAll(database.query("select application_name, mode, classid, objid, objsubid from pg_locks"
                            + " join pg_stat_activity using (pid) where locktype = 'advisory'"));
                } while (!isShownAsRunning(url) || term.filter(Term::isHeld).isEmpty());
            }
        }
        database.execute("select pg_notify('" + CHANNEL + "', 'end of test')");
        while (!lines.remove(CHANNEL + " end of test")) {
            for (PGNotification each :
                    database.connection().unwrap(PGConnection.class).getNotifications(0)) {
                lines.add(each.getName() + " " + withoutChance(each.getParameter()));
            }
        }
    }

    private static boolean isShownAsRunning(String url) throws InterruptedException {
        return PostgresLocks.builder().url(url).keyDirectory().read().stream()
                .anyMatch(relay -> relay.state() == KeyDirectory.State.RUNNING);
    }

    private static String withoutChance(String payload) {
        return payload.replaceFirst("^(mark|who|here|that-is-all) \\d+", "$1 NONCE")
                .replaceFirst("^(run|clean) (\\w+) \\d+", "$1 $2 TOKEN")
                .replaceFirst("^(run .*) beats$", "$1") // all releases ignore a word after those that they know
                .replaceFirst("RUNNING \\d+ \\d+", "RUNNING TOKEN MILLIS")
                .replaceFirst("[0-9a-f]{32} (.*):\\d+$", "RUN $1:PORT");
    }
}
