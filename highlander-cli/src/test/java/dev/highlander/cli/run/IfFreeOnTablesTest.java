package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Key;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * On tables, {@code --if-free} must not sit out its first wait beside a running holder. Nor may it give way to a killed holder,
 * because no job would stay long enough to delete that holder's row.
 */
@Tag("thorough")
class IfFreeOnTablesTest {
    private static final Key KEY = Key.of("backup");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final IfFree ifFree = new IfFree();
    private String url;
    private Connection administrator;
    private JdbcLocks holder;
    private Singleton held;

    @BeforeEach
    void hold(@TempDir Path directory) throws SQLException {
        url = "jdbc:h2:" + directory.resolve("keys");
        administrator = DriverManager.getConnection(url);
        holder = connect("node-a");
        await().atMost(TIMEOUT).until(() -> holder.condition().isReached());
        execute("update highlander_server set settled = (select here from highlander_here)"); // ends the first wait
        held = start(holder);
        await().atMost(TIMEOUT).until(held::isRunning);
    }

    @AfterEach
    void close() throws SQLException {
        held.close();
        holder.close();
        administrator.close();
    }

    private JdbcLocks connect(String node) {
        return JdbcLocks.builder().url(url).node(Node.named(node)).connect();
    }

    private static Singleton start(JdbcLocks locks) {
        return Highlander.with(locks).withoutShutdownHook().start(KEY, ChildSpec.service("job", () -> () -> {}));
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = administrator.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Each new node of a replicated MySQL has a first wait. */
    @Test
    void a_job_in_its_first_wait_gives_way_to_a_holder() throws SQLException {
        execute("update highlander_server set settled = '-', longest_lease_ms = 3600000");
        try (JdbcLocks locks = connect("node-b");
                Singleton job = start(locks)) {
            ifFree.watch(locks, KEY, job, Duration.ZERO);

            assertThat(ifFree.taken()).succeedsWithin(TIMEOUT).isEqualTo("node-a holds the key");
        }
    }

    @Test
    void a_job_takes_the_key_of_a_killed_holder() throws SQLException {
        held.close();
        holder.close();
        execute(
                "insert into highlander_node (run_id, beat, freed, lease_ms, name) values ('run', 7, 0, 1000, 'killed')");
        execute("update highlander_key set holder = 'run'");
        try (JdbcLocks locks = connect("node-b");
                Singleton job = start(locks)) {
            ifFree.watch(locks, KEY, job, Duration.ZERO);

            await().atMost(TIMEOUT).until(job::isRunning);
            assertThat(ifFree.taken()).isNotDone();
        }
    }
}
