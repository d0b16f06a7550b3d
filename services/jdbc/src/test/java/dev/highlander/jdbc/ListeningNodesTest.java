package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.DrillNode.Kind;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Nodes with {@code listen=auto}. Their lease is longer than a test waits, so no takeover can come from a settle. */
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class ListeningNodesTest {
    private static final Lease LEASE = Lease.of(Duration.ofMinutes(10));
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static String withTables(String url, String database) throws Exception {
        Administrator.execute(url, JdbcSchema.sql(database, LEASE).strip().split(";\\s*", 0));
        return Nodes.settled(url);
    }

    private static JdbcLocks connect(String url, String node) {
        return JdbcLocks.builder()
                .url(url)
                .lease(LEASE)
                .node(Node.named(node))
                .listen("auto")
                .connect();
    }

    private static long heldBy(String url, String node) throws Exception {
        return Administrator.number(
                url,
                "select count(*) from highlander_key k join highlander_node n on n.run_id = k.holder where n.name = '"
                        + node + "'");
    }

    @Test
    void the_task_of_a_killed_process_is_taken_over_and_its_tree_is_not() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        killTreeBesideTask(withTables(server.url(server.newDatabase()), "postgresql"));
    }

    @Test
    void on_mariadb_the_task_of_a_killed_process_is_taken_over_and_its_tree_is_not() throws Exception {
        Assumptions.assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        try (MySqlServer server = MySqlServer.start(Make.MARIADB)) {
            killTreeBesideTask(withTables(server.url(), "mariadb"));
        }
    }

    private static void killTreeBesideTask(String url) throws Exception {
        List<String> words =
                DrillNode.words(Kind.TREE, "", url, LEASE.length().toMillis(), "killed", Path.of("/dev/null"));
        Process holder = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.DISCARD)
                .start();
        try (JdbcLocks standby = connect(url, "standby")) {
            await().atMost(TIMEOUT)
                    .until(() -> heldBy(url, "killed") == 2
                            && holder.children().findAny().isPresent()
                            && Administrator.number(url, "select count(*) from highlander_announcement") > 0);
            Claimed tree = new Claimed(standby, DrillNode.KEY);
            Claimed task = new Claimed(standby, DrillNode.BESIDE);
            await().atMost(TIMEOUT).until(() -> standby.lifelines() == 1);
            assertThat(task.isStartable()).isFalse();

            holder.destroyForcibly();

            task.end();
            new Claimed(standby, "a later key").end(); // any take of the tree's key is over by now
            assertThat(tree.isStartable()).isFalse();
            assertThat(heldBy(url, "killed")).isOne();
        } finally {
            holder.destroyForcibly();
        }
    }

    /** A lock on the holder's row keeps its heartbeat from showing the release, so polls can't find it. */
    @Test
    void a_clean_stop_tells_the_standby_to_look() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String url = withTables(server.url(server.newDatabase()), "postgresql");
        try (JdbcLocks holder = connect(url, "holder");
                JdbcLocks standby = connect(url, "standby")) {
            Claimed first = new Claimed(holder, "relay", true);
            Hold held = first.await();
            Claimed next = new Claimed(standby, "relay", true);
            await().atMost(TIMEOUT).until(() -> standby.lifelines() == 1);

            try (Connection blocker = Administrator.leaveUnfinished(
                    url, "update highlander_node set name = name where name = 'holder'")) {
                first.end();

                assertThat(next.await().token()).isGreaterThan(held.token());
                blocker.rollback();
            }
            next.end();
        }
    }

    @Test
    void a_node_that_may_not_create_the_table_takes_keys_and_names_the_sql() throws Exception {
        String database = "jdbc:h2:mem:" + UUID.randomUUID();
        String administrator = database + ";DB_CLOSE_DELAY=-1";
        JdbcContract.administer(administrator, "h2", "create user " + JdbcContract.USER + " password ''");
        Administrator.execute(
                Nodes.settled(administrator),
                "grant select, insert on highlander_here to " + JdbcContract.USER,
                "drop table highlander_announcement");
        String ordinary = database + ";USER=" + JdbcContract.USER;
        try (JdbcLocks plain = JdbcLocks.connect(ordinary);
                JdbcLocks listening =
                        JdbcLocks.builder().url(ordinary).listen("auto").connect()) {
            new Claimed(plain, "relay", true).end();
            new Claimed(listening, "relay", true).end();

            assertThat(Nodes.awaitCondition(plain, Condition::isReached)).isEqualTo(Condition.ready());
            Condition warned = Nodes.awaitProblem(listening, "NO_CERTIFICATES");
            assertThat(warned.phase()).isEqualTo(Phase.READY);
            assertThat(warned.problem().orElseThrow().remedy())
                    .contains("create table highlander_announcement", "grant select, insert, update on");
        }
    }
}
