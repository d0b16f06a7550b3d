package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.cli.StubLocks;
import dev.highlander.cli.log.LogFormat;
import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each change is told, in words for people. */
class RunNarratorTest {
    private static final Key KEY = Key.of("job");

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Narrator narrator = new Narrator(new PrintStream(err, true), false, LogFormat.TEXT, Map.of(), false);
    private final StubLocks locks = new StubLocks();
    private final RunNarrator account = new RunNarrator(narrator, locks, KEY, "relay", false);
    private final ConditionNarrator conditions = new ConditionNarrator(narrator);

    @AfterEach
    void close() {
        narrator.close();
    }

    private void change(State from, State to, Reason reason) {
        account.changed(transition(from, to, reason));
    }

    private static Transition transition(State from, State to, Reason reason) {
        OptionalLong token = to == State.RUNNING ? OptionalLong.of(42) : OptionalLong.empty();
        return new Transition(KEY, "relay", "stub", from, to, reason, token, Instant.EPOCH, Optional.empty());
    }

    private List<String> soFar() {
        return err.toString(Charset.defaultCharset()).lines().toList();
    }

    private List<String> toldInAll() {
        narrator.close();
        return soFar();
    }

    @Test
    void a_run_that_is_granted_at_once_tells_only_that() {
        account.begin();
        change(State.STANDBY, State.SETTLING, Reason.GRANTED);
        change(State.SETTLING, State.STARTING, Reason.SETTLED);
        change(State.STARTING, State.RUNNING, Reason.STARTED);

        assertThat(toldInAll()).containsExactly("highlander: running relay (token 42)");
    }

    @ParameterizedTest
    @CsvSource({"REVOKED, INFO", "DISCONNECTED, WARN"})
    void a_key_lost_in_a_settle_is_a_warning_unless_the_standby_makes_way(Reason reason, String level) {
        try (Narrator json = new Narrator(new PrintStream(err, true), false, LogFormat.JSON, Map.of(), false)) {
            RunNarrator standby = new RunNarrator(json, locks, KEY, "relay", false);
            standby.changed(transition(State.STANDBY, State.SETTLING, Reason.GRANTED));
            standby.changed(transition(State.SETTLING, State.STANDBY, reason));
        }

        assertThat(soFar())
                .filteredOn(line -> line.contains("lost the key"))
                .singleElement()
                .asString()
                .contains(level);
    }

    @Test
    void a_late_beginning_changes_nothing() {
        change(State.STARTING, State.RUNNING, Reason.STARTED);
        account.begin();
        change(State.RUNNING, State.STOPPING, Reason.CLOSED);

        assertThat(toldInAll()).containsExactly("highlander: running relay (token 42)", "highlander: stopping relay");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DISCONNECTED | lost the key, since the lock service is out of reach: stopping relay
            EXPIRED      | lost the key, since it was not confirmed in time: stopping relay
            CONFLICT     | lost the key, since another node holds it as well: stopping relay
            QUORUM       | lost the key, since too few nodes can be reached: stopping relay
            REVOKED      | lost the key, since the lock service took it away: stopping relay
            CLOSED       | stopping relay
            """)
    void a_stop_is_told_with_its_reason(Reason reason, String expected) {
        change(State.STARTING, State.RUNNING, Reason.STARTED);
        change(State.RUNNING, State.STOPPING, reason);
        change(State.STOPPING, State.STANDBY, Reason.STOPPED);

        assertThat(toldInAll())
                .containsExactly(
                        "highlander: running relay (token 42)",
                        "highlander: " + expected,
                        "highlander: relay is stopped; standing by");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CLOSED       | The key is kept until it does.
            DISCONNECTED | The key is lost, so another node may run it as well.
            """)
    void a_command_that_goes_on_after_its_kill_is_told(Reason stopped, String ofTheKey) {
        RunNarrator hasty = new RunNarrator(narrator, locks, KEY, "relay", false, Duration.ZERO);
        hasty.changed(transition(State.RUNNING, State.STOPPING, stopped));
        hasty.changed(transition(State.STOPPING, State.STUCK, Reason.IGNORED_KILL));

        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> soFar().size() == 2);
        assertThat(soFar().get(1)).startsWith("highlander: relay was killed and has not ended. " + ofTheKey);
    }

    @Test
    void a_kill_that_takes_effect_late_is_no_alarm() {
        change(State.STOPPING, State.STUCK, Reason.IGNORED_KILL);
        change(State.STUCK, State.STANDBY, Reason.STOPPED);

        assertThat(toldInAll()).containsExactly("highlander: relay is stopped; standing by");
    }

    @Test
    void a_key_lost_while_settling_is_told() {
        change(State.STANDBY, State.SETTLING, Reason.GRANTED);
        change(State.SETTLING, State.STANDBY, Reason.DISCONNECTED);

        assertThat(toldInAll())
                .containsExactly("highlander: lost the key, since the lock service is out of reach: standing by");
    }

    @Test
    void a_long_settle_is_announced_once_where_no_line_can_be_rewritten() {
        change(State.STANDBY, State.SETTLING, Reason.GRANTED);

        await().atMost(Duration.ofMinutes(2)).until(() -> !soFar().isEmpty());
        change(State.SETTLING, State.STARTING, Reason.SETTLED);

        assertThat(toldInAll())
                .containsExactly(
                        "highlander: settling for 12.5 s, since an earlier holder's command may still run for that long");
    }

    @Test
    void a_standby_tells_who_holds_the_key() {
        locks.holder = CompletableFuture.completedFuture(Optional.of(new Holder(
                "node-a",
                Optional.empty(),
                OptionalLong.of(7),
                Optional.of(Instant.parse("2026-01-02T03:04:05.678Z")))));
        account.begin();

        await().atMost(Duration.ofMinutes(2)).until(() -> !soFar().isEmpty());

        assertThat(toldInAll())
                .containsExactly("highlander: standing by: node-a holds the key since 2026-01-02T03:04:05Z");
    }

    @Test
    void a_standby_does_not_name_itself_just_before_its_grant() {
        Holder itself = new Holder(locks.node().name(), Optional.empty(), OptionalLong.empty(), Optional.empty());
        locks.holder = CompletableFuture.completedFuture(Optional.of(itself));
        account.begin();

        await().atMost(Duration.ofMinutes(2)).until(() -> !soFar().isEmpty());

        assertThat(toldInAll()).first().isEqualTo("highlander: standing by");
    }

    @Test
    void a_standby_that_can_not_tell_says_so() {
        account.begin();

        await().atMost(Duration.ofMinutes(2)).until(() -> !soFar().isEmpty());

        assertThat(toldInAll()).containsExactly("highlander: standing by");
    }

    @Test
    void each_problem_is_told_once_with_its_remedy_and_its_end() {
        Problem refused = new Problem("CONNECTION_REFUSED", "Nobody listens at db:5432.", "Start the server.");
        Problem password = new Problem("AUTHENTICATION", "The password is wrong.", "Correct it.");
        for (Condition condition : List.of(
                Condition.connecting(),
                Condition.connecting(refused),
                Condition.connecting(),
                Condition.connecting(refused),
                Condition.refused(password),
                Condition.ready(),
                Condition.ready(),
                Condition.closed())) {
            conditions.condition(condition);
        }

        assertThat(toldInAll())
                .containsExactly(
                        "highlander: Nobody listens at db:5432. Start the server. [CONNECTION_REFUSED]",
                        "highlander: The password is wrong. Correct it. [AUTHENTICATION]",
                        "highlander: the lock service can be used again");
    }

    @Test
    void each_further_warning_is_told_once() {
        conditions.warnings(List.of(new Problem("ONE", "x.", "y.")));
        conditions.warnings(List.of(new Problem("ONE", "x.", "y."), new Problem("TWO", "x.", "y.")));

        assertThat(toldInAll()).containsExactly("highlander: x. y. [ONE]", "highlander: x. y. [TWO]");
    }

    @Test
    void a_problem_beside_a_usable_lock_service_is_over_only_when_it_is_gone() {
        Condition unreached = new Condition(
                Condition.Phase.READY, Optional.of(new Problem("NOT_REACHED", "No answer.", "Open the port.")));

        List.of(unreached, Condition.connecting(), unreached, unreached, Condition.ready())
                .forEach(conditions::condition);

        assertThat(toldInAll())
                .containsExactly(
                        "highlander: No answer. Open the port. [NOT_REACHED]",
                        "highlander: the problem NOT_REACHED is over");
    }

    @Test
    void a_shortened_settle_is_announced_with_its_own_length() {
        account.settlesBy(() -> Optional.of(Duration.ofMillis(1_480)));
        change(State.STANDBY, State.SETTLING, Reason.GRANTED);

        await().atMost(Duration.ofMinutes(2)).until(() -> !soFar().isEmpty());

        assertThat(toldInAll()).singleElement().asString().startsWith("highlander: settling for 1.5 s,");
    }
}
