package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.postgres.Nodes.Running;
import dev.highlander.postgres.internal.session.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A node that can't take a key must not say that it is ready, even if its checks are answered. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class ReadinessTest {
    private static final Key KEY = Key.of("relay");

    private OwnDatabase database;
    private PostgresLocks locks;

    @BeforeEach
    void open() throws Exception {
        database = new OwnDatabase();
        database.openLedger();
        locks = database.nodes.open(database.builder("a"));
        Nodes.awaitReady(locks);
        CountDownLatch checks = new CountDownLatch(2); // a new session warms up on the ledger
        locks.listenToChecks(check -> checks.countDown());
        assertThat(checks.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    private Phase phaseWith(String code) throws Exception {
        return Nodes.await(
                        locks,
                        now -> now.problem()
                                .map(Problem::code)
                                .filter(code::equals)
                                .isPresent())
                .phase();
    }

    private void awaitNoProblem() throws Exception {
        Nodes.await(locks, Condition.ready()::equals);
    }

    @Test
    void a_standby_names_a_revoked_privilege_before_it_needs_it() throws Exception {
        database.execute("revoke insert on " + database.ledger + " from " + database.role);
        assertThat(phaseWith("LEDGER_PRIVILEGE")).isEqualTo(Phase.REFUSED);

        database.execute("grant insert on " + database.ledger + " to " + database.role);
        awaitNoProblem();
    }

    @Test
    void a_standby_names_a_locked_ledger_before_it_needs_it() throws Exception {
        try (Connection somebody = database.connect()) {
            somebody.setAutoCommit(false);
            Query.update(somebody, "lock table " + database.ledger + " in share mode");
            assertThat(phaseWith("LEDGER_LOCKED")).isEqualTo(Phase.CONNECTING);
        }
        awaitNoProblem();
    }

    @Test
    void a_holder_names_the_problem_and_keeps_its_child() throws Exception {
        database.nodes.start(locks, KEY);
        Running relay = database.nodes.awaitStart();

        database.execute("revoke usage on schema public from public, " + database.role);

        assertThat(phaseWith("LEDGER_PRIVILEGE")).isEqualTo(Phase.READY);
        assertThat(relay.isRunning()).isTrue();
    }

    @Test
    void a_revoked_function_is_named() throws Exception {
        database.execute("revoke execute on function pg_try_advisory_lock(bigint) from public");
        database.nodes.start(locks, KEY);

        assertThat(phaseWith("PRIVILEGE")).isEqualTo(Phase.REFUSED);
    }

    @Test
    void a_new_session_is_not_ready_while_each_start_fails() throws Exception {
        database.execute("create sequence attempts; grant usage on attempts to public; alter table " + database.ledger
                + " add constraint broken check (objsubid = 0 or nextval('attempts') < 0) not valid");
        database.nodes.start(locks, KEY);
        assertThat(phaseWith("SERVER_ERROR")).isEqualTo(Phase.CONNECTING);
        List<Phase> phases = new CopyOnWriteArrayList<>();
        locks.listen(condition -> phases.add(condition.phase()));

        database.execute("select setval('attempts', 1)");
        await().atMost(Nodes.TIMEOUT)
                .until(() -> !database.ask("select 1 from attempts where last_value > 3")
                        .isEmpty());
        assertThat(phases).doesNotContain(Phase.READY);

        database.execute("alter table " + database.ledger + " drop constraint broken");
        database.nodes.awaitStart();
        awaitNoProblem();
    }
}
