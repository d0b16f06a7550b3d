package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Notes;
import dev.highlander.postgres.internal.session.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A table beside the ledger that a role can't read must not count as empty, or a paused key would run and the status would hide the
 * pause.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class SideTablePrivilegesTest {
    private static final String ID = UUID.randomUUID().toString();
    private static final Key KEY = Key.of("mailer");

    private OwnDatabase database;
    private PostgresNotes ofAdministrator;
    private PostgresNotes ofRole;

    /** The ways in which Postgres hides the rows of the table {@code %1$s} from the role {@code %2$s}. */
    private enum Hiding {
        NO_SELECT("revoke select on %1$s from %2$s"),
        SOME_COLUMNS("revoke select on %1$s from %2$s; grant select (%3$s) on %1$s to %2$s"),
        NO_USAGE("revoke usage on schema public from public, %2$s"),
        ROW_SECURITY("alter table %1$s enable row level security");

        private final String sql;

        Hiding(String sql) {
            this.sql = sql;
        }
    }

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
        database.openLedger();
        ofAdministrator = new PostgresNotes(
                DatabaseUrl.parse(database.nodes.server.url(database.name)), database.nodes.namespace);
        ofRole = new PostgresNotes(database.url(), database.nodes.namespace);
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void hideNotes(Hiding how) throws SQLException {
        database.execute(how.sql.formatted("highlander_notes", database.role, "id"));
    }

    private void storePause() throws Exception {
        assertThat(get(ofAdministrator.keep(ID, "pause"))).isTrue();
    }

    /** Does what a message tells the table's owner to do. */
    private void applyRemedy(String message) throws SQLException {
        assertThat(message).contains(database.role, "Let its owner execute: ");
        database.execute(message.replaceFirst(".*Let its owner execute: (.*)\\. \\[\\w+]", "$1"));
    }

    private static String failureOf(CompletionStage<?> stage) {
        Throwable failure = catchThrowable(() -> get(stage));
        assertThat(failure).hasCauseInstanceOf(LocksUnavailableException.class);
        return String.valueOf(failure.getCause());
    }

    private static void awaitChecks(PostgresLocks locks, int count) throws InterruptedException {
        CountDownLatch checks = new CountDownLatch(count);
        locks.listenToChecks(check -> checks.countDown());
        assertThat(checks.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void a_visitor_is_told_how_to_get_the_right_to_read_notes(Hiding how) throws Exception {
        storePause();
        hideNotes(how);

        assertThatThrownBy(ofRole::read).hasMessageContaining("public.highlander_notes");
        applyRemedy(failureOf(ofRole.load()));

        assertThat(get(ofRole.load())).contains(Map.of(ID, "pause"));
    }

    @ParameterizedTest
    @EnumSource
    void a_visitor_is_told_that_it_cannot_read_runs(Hiding how) throws Exception {
        PostgresRuns runs = new PostgresRuns(database.url(), database.nodes.namespace);
        database.execute(how.sql.formatted("highlander_runs", database.role, "token"));
        assertThat(runs.ofTerms(List.of(7L))).as("of a table without rows").isEmpty();
        new PostgresRuns(DatabaseUrl.parse(database.nodes.server.url(database.name)), database.nodes.namespace)
                .add(KEY, 7, "a", null, Duration.ZERO, OptionalInt.of(0), true);

        assertThatThrownBy(() -> runs.ofTerms(List.of(7L))).hasMessageContaining("public.highlander_runs");
        assertThatThrownBy(() -> runs.lastSuccess(KEY, Duration.ofHours(1)))
                .satisfies(failure -> applyRemedy(String.valueOf(failure)));

        assertThat(runs.lastSuccess(KEY, Duration.ofHours(1)).success()).isPresent();
    }

    @Test
    void row_security_does_not_empty_the_history() throws Exception {
        database.execute("alter table " + database.ledger + " enable row level security");

        assertThatThrownBy(() -> PostgresLedger.history(database.url(), database.nodes.namespace, Optional.empty(), 1))
                .hasMessageContaining("disable row level security");
    }

    @Test
    void a_view_is_not_taken_for_an_empty_table() throws Exception {
        storePause();
        database.execute("alter table highlander_notes rename to behind;"
                + " create view highlander_notes as select * from behind");

        assertThat(failureOf(ofRole.load())).contains("may not read");
    }

    @Test
    void privileges_on_all_columns_and_any_search_path_are_enough() throws Exception {
        storePause();
        database.execute("revoke all on highlander_notes, " + database.ledger + " from " + database.role
                + "; grant select (namespace, id, note) on highlander_notes to " + database.role
                + "; alter role " + database.role + " set search_path = nowhere");

        assertThat(get(ofRole.load())).contains(Map.of(ID, "pause"));
    }

    @Test
    void the_search_path_does_not_choose_among_two_ledgers() throws Exception {
        storePause();
        database.execute("create schema authorization " + database.role + "; create table " + database.role + "."
                + database.ledger + " ()");

        assertThatThrownBy(ofRole::read).hasMessageContaining("LEDGER_TWICE");
    }

    @Test
    void a_role_that_may_only_connect_cannot_store_a_note() throws Exception {
        database.execute("revoke all on all tables in schema public from " + database.role);

        assertThat(get(ofRole.keep(ID, "pause"))).isFalse();
        applyRemedy(failureOf(ofRole.replace(ID, "", "pause")));

        assertThat(get(ofRole.replace(ID, "", "pause"))).isTrue();
    }

    @Test
    void a_node_needs_only_select_on_the_notes() throws Exception {
        storePause();
        database.execute("revoke insert, update, delete on highlander_notes from " + database.role);
        PostgresLocks locks = database.nodes.open(database.builder("a"));
        Notes notes = locks.notes().orElseThrow();
        notes.listen(all -> {});

        database.nodes.start(locks, KEY);
        database.nodes.awaitStart();

        assertThat(get(notes.load())).contains(Map.of(ID, "pause"));
        assertThat(failureOf(notes.replace(ID, "pause", ""))).contains("may not change", database.role);
        assertThat(locks.condition()).isEqualTo(Condition.ready());
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_SELECT", "ROW_SECURITY"})
    void a_node_takes_no_key_until_it_has_read_the_notes(Hiding how) throws Exception {
        storePause();
        hideNotes(how);
        PostgresLocks locks = database.nodes.open(database.builder("a"));
        List<Map<String, String>> read = new CopyOnWriteArrayList<>();
        locks.notes().orElseThrow().listen(read::add);
        database.nodes.start(locks, KEY);
        awaitChecks(locks, 2);

        assertThat(database.nodes.nobodyElseStarted()).isTrue();
        assertThat(read).isEmpty();
        Problem problem = Nodes.awaitRefusal(locks);
        assertThat(problem.code()).isEqualTo("NOTES_UNREADABLE");
        assertThat(problem.what()).contains("takes no key");

        applyRemedy(problem.toString());
        Nodes.awaitReady(locks);
        assertThat(read).contains(Map.of(ID, "pause"));
        database.nodes.awaitStart();
    }

    @Test
    void a_node_runs_beside_an_empty_table_and_says_when_it_gets_a_row() throws Exception {
        hideNotes(Hiding.NO_SELECT);
        PostgresLocks locks = database.nodes.open(database.builder("a"));
        Notes notes = locks.notes().orElseThrow();
        notes.listen(all -> {});
        database.nodes.start(locks, KEY);
        Nodes.Running running = database.nodes.awaitStart();
        assertThat(locks.condition().problem().map(Problem::what).orElse("")).contains("still empty");

        storePause();

        assertThat(failureOf(notes.load())).contains("may not read");
        Condition condition = locks.condition();
        assertThat(condition.phase()).isEqualTo(Phase.READY);
        assertThat(condition.problem().orElseThrow().what()).contains("may miss pauses");
        applyRemedy(condition.problem().orElseThrow().toString());
        var _ = Nodes.await(locks, Condition.ready()::equals);
        assertThat(running.isRunning()).isTrue();
    }

    @Test
    void a_locked_table_is_named_with_its_blocker_and_costs_no_key() throws Exception {
        PostgresLocks holder = database.nodes.open(database.builder("holder"));
        Notes notes = holder.notes().orElseThrow();
        notes.listen(all -> {});
        database.nodes.start(holder, KEY);
        Nodes.Running running = database.nodes.awaitStart();
        try (Connection somebody = database.connect()) {
            somebody.setAutoCommit(false);
            Query.update(somebody, "lock table highlander_notes");
            String locked =
                    "public.highlander_notes is locked by process " + Query.one(somebody, "select pg_backend_pid()");

            List<CompletionStage<?>> flood = new CopyOnWriteArrayList<>();
            for (int i = 0; i < 20; i++) { // together they wait longer than a check may be late
                flood.add(notes.load());
            }
            PostgresLocks late = database.nodes.open(database.builder("late"));
            late.notes().orElseThrow().listen(all -> {});
            database.nodes.start(late, Key.of("other"));

            assertThatThrownBy(ofRole::read).hasMessageContaining(locked);
            for (CompletionStage<?> load : flood) {
                assertThat(failureOf(load)).contains(locked);
            }
            var _ = Nodes.await(
                    late,
                    now -> now.phase() == Phase.CONNECTING && now.toString().contains(locked));
            assertThat(database.nodes.nobodyElseStarted()).isTrue();
        }
        assertThat(database.nodes.awaitStart().term().node()).isEqualTo("late");
        assertThat(running.isRunning()).isTrue();
    }
}
