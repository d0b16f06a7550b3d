package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node runs a job and a loop, while its data source gets another user and the old one loses its rights. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
public final class RotatedLoginTest {
    private final OwnDatabase database = new OwnDatabase();
    private final String first = "first_" + database.name;
    private final String second = "second_" + database.name;
    private final Vault pool = new Vault();
    private final AtomicInteger runs = new AtomicInteger();
    private final Logger log = Logger.getLogger("dev.highlander.postgres");
    private final CompletableFuture<String> warningOfRoles = new CompletableFuture<>();
    private final Handler warnings = new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord line) {
            String text = line.getMessage();
            if (line.getLevel().equals(Level.WARNING) && text.contains(first) && text.contains(second)) {
                warningOfRoles.complete(text);
            }
        }
    };
    private Singleton job;
    private Singleton loop;
    private Term termOfLoop;

    /** A pool whose provider of credentials can hang. */
    public static final class Vault extends HikariDataSource {
        final AtomicInteger questions = new AtomicInteger();
        volatile CompletableFuture<Boolean> answers = CompletableFuture.completedFuture(true);

        @Override
        public String getUsername() {
            questions.incrementAndGet();
            answers.join();
            return super.getUsername();
        }
    }

    RotatedLoginTest() throws SQLException {
        for (String login : List.of(first, second)) {
            database.execute("create role " + login + " login password 'x' in role " + database.role);
        }
        database.openLedger();
        database.execute("drop table " + database.ledger); // the tables of jobs stay
        pool.setJdbcUrl(database.url().jdbcUrl());
        pool.setUsername(first);
        pool.setPassword("x");
    }

    @AfterEach
    void close() throws SQLException {
        log.removeHandler(warnings);
        pool.answers.complete(true);
        job.close();
        database.close();
    }

    @ParameterizedTest
    @CsvSource({"true, false, false", "false, false, true", "true, true, false", "true, true, true"})
    void jobs_go_on_and_a_loop_keeps_its_term(boolean drops, boolean setsRole, boolean keepsLedger) throws Exception {
        pool.setConnectionInitSql(setsRole ? "set role " + database.role : null);
        if (keepsLedger) {
            database.openLedger();
        }
        start(builder -> keepsLedger ? builder.ledger() : builder, Key.of("loop"));

        rotate(drops);

        awaitRuns();
        eventually(() -> usersOfLocks().equals(List.of(second)));
        assertThat(termOfLoop.isHeld()).isTrue();
    }

    @Test
    void a_node_without_runs_follows_too() throws Exception {
        start(builder -> builder, Key.of("loop"));
        job.close();

        rotate(true);

        eventually(() -> usersOfLocks().equals(List.of(second)));
        assertThat(termOfLoop.isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_session_stays_until_the_new_login_works(boolean canLogIn) throws Exception {
        start(builder -> builder, Key.of("loop"));
        database.execute(
                canLogIn ? "revoke " + database.role + " from " + second : "alter role " + second + " nologin");
        int asked = pool.questions.get();

        rotate(false);

        eventually(() -> pool.questions.get() > asked + 4);
        assertThat(usersOfLocks()).containsExactly(first);
        database.execute("alter role " + second + " login; grant " + database.role + " to " + second);
        awaitRuns();
        assertThat(termOfLoop.isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_session_stays_while_it_holds_a_key_that_cannot_be_taken_back(boolean isNumber) throws Exception {
        start(builder -> isNumber ? builder : builder.stopOnOutage(), isNumber ? Key.number(7) : Key.of("loop"));
        log.addHandler(warnings);

        rotate(false);

        awaitRuns();
        assertThat(warningOfRoles).succeedsWithin(Nodes.TIMEOUT).asString().contains("stop-on-outage");
        assertThat(usersOfLocks()).containsExactly(first);
        assertThat(termOfLoop.isHeld()).isTrue();
        loop.close();
        job.close();
        eventually(() -> usersOfLocks().equals(List.of(second)));
    }

    @Test
    void a_provider_that_hangs_costs_no_key() throws Exception {
        start(builder -> builder, Key.of("loop"));
        pool.answers = new CompletableFuture<>();
        int asked = pool.questions.get();

        rotate(true);

        eventually(() -> pool.questions.get() > asked);
        await().atMost(Nodes.TIMEOUT).during(Nodes.LEASE.length()).until(termOfLoop::isHeld);
        pool.answers.complete(true);
        awaitRuns();
    }

    private void start(UnaryOperator<PostgresLocks.Builder> settings, Key ofLoop) throws Exception {
        Nodes nodes = database.nodes;
        PostgresLocks locks = nodes.open(settings.apply(PostgresLocks.builder()
                .dataSource(pool)
                .namespace(nodes.namespace)
                .lease(Nodes.LEASE)));
        Highlander node = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
        job = node.start(node.jobs(
                "job", JobSpec.of("job", Schedule.fixedDelay(Duration.ofMillis(500)), run -> runs.incrementAndGet())));
        loop = nodes.start(locks, ofLoop);
        termOfLoop = nodes.awaitStart().term();
        awaitRuns();
    }

    private void rotate(boolean drops) throws SQLException {
        pool.setUsername(second);
        database.execute(drops ? "drop role " + first : "revoke " + database.role + " from " + first);
    }

    private List<String> usersOfLocks() throws SQLException {
        return database.ask("select distinct coalesce(usename, '') from pg_locks join pg_stat_activity using (pid)"
                + " where locktype = 'advisory' and datname = current_database()");
    }

    private void awaitRuns() {
        int before = runs.get();
        eventually(() -> runs.get() > before + 3);
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Nodes.TIMEOUT).until(condition);
    }
}
