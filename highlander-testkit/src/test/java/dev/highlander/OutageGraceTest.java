package dev.highlander;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.reservation.UnreservedReason;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.internal.singleton.TermTrust;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The time to stop after a lost key, on one whole node in virtual time. */
class OutageGraceTest {
    private final ReservingStage stage = new ReservingStage();
    private final ManualTime time = stage.time;
    private final FakeLocks locks = stage.locks;
    private final ReservingLocks shelf = stage.shelf;
    private final Stage.Puppets puppets = stage.puppets();
    private final ChildSpec child = puppets.spec().outageGrace(ofSeconds(40));
    private Highlander node = stage.node;

    @AfterEach
    void stopAll() {
        node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.runUntilIdle();
        puppets.all.forEach(each -> each.end(Exit.stopped()));
        time.advance(ofMinutes(1));
        assertThat(shelf.isUrgent).isFalse();
    }

    private OpenSingleton start(ChildSpec spec) {
        Singleton singleton = node.start(spec);
        time.advance(ofSeconds(2));
        return (OpenSingleton) singleton;
    }

    private long secondsUntilHalt() {
        long from = time.nanos();
        time.advance(ofMinutes(5));
        assertThat(stage.halts.at).hasSize(1);
        return Duration.ofNanos(stage.halts.at.get(0) - from).toSeconds();
    }

    private static List<String> warningsOf(Runnable action) {
        return JobLines.in("dev.highlander", Level.WARNING, action);
    }

    @ParameterizedTest
    @CsvSource({"0, 180, 0, 3", "3, 180, 0, 3", "4, 180, 10, 13", "40, 180, 40, 43", "40, 20, 20, 23", "40, 0, 0, 3"})
    void an_outage_grace_reserves_between_a_lease_and_outlast_and_halts_three_seconds_later(
            int grace, int outlast, int reserved, int halt) {
        node = node.outlast(ofSeconds(outlast));
        start(child.outageGrace(ofSeconds(grace)));
        assertThat(stage.record().length()).isEqualTo(ofSeconds(reserved));

        stage.cutOff();

        assertThat(secondsUntilHalt()).isEqualTo(halt);
        assertThat(stage.halts.prepared).singleElement().asString().contains("outageGrace");
    }

    @Test
    void the_first_line_about_a_wait_says_at_least_because_no_reservation_has_been_read() {
        FakeLocks manual = FakeLocks.withLease(time, Lease.DEFAULT);
        node = Highlander.with(shelf.around(manual)).withoutShutdownHook();
        start(child);

        manual.grantUnsettled(Stage.KEY, ofSeconds(5));

        assertThat(JobLines.in("dev.highlander", Level.INFO, () -> time.advance(ofSeconds(1))))
                .singleElement()
                .asString()
                .contains("at least 5 s")
                .doesNotContain("50 s");
    }

    @Test
    void a_lost_term_is_trusted_during_its_outage_grace() {
        var term = start(child).term().orElseThrow();
        stage.cutOff();

        time.advance(ofSeconds(42));
        assertThat(TermTrust.lasts(term)).isTrue();
        time.advance(ofSeconds(3));
        assertThat(TermTrust.lasts(term)).isFalse();
    }

    @Test
    void no_halt_is_announced_for_a_child_that_ends_two_seconds_after_its_kill() {
        OpenSingleton singleton = start(child);
        stage.cutOff();
        time.advance(ofSeconds(42));
        assertThat(singleton.state()).isEqualTo(State.STUCK);

        puppets.last().end(Exit.stopped());
        time.advance(ofSeconds(10));

        assertThat(stage.halts.prepared).isEmpty();
    }

    @Test
    void a_halt_that_a_suspend_brings_forward_is_still_announced() {
        start(child);
        stage.cutOff();
        time.advance(ofSeconds(41));

        time.leap(ofSeconds(2));

        assertThat(secondsUntilHalt()).isLessThan(2);
        assertThat(stage.halts.prepared).hasSize(1);
    }

    @Test
    void the_line_about_the_loss_names_the_time_until_the_halt() {
        start(child);

        assertThat(warningsOf(stage::cutOff)).singleElement().asString().contains(secondsUntilHalt() + " s", "halts");
        assertThat(stage.halts.prepared).singleElement().asString().doesNotContain("frozen");
    }

    @ParameterizedTest
    @CsvSource({"2, Raise, frozen", "30, frozen, Raise", "60, frozen, Raise"})
    void a_halt_blames_the_stop_unless_a_freeze_has_taken_its_time(int frozenSeconds, String said, String unsaid) {
        start(child);
        stage.cutOff();

        time.leap(ofSeconds(frozenSeconds));

        assertThat(secondsUntilHalt()).isLessThan(43);
        assertThat(stage.halts.prepared)
                .singleElement()
                .asString()
                .contains(said)
                .doesNotContain(unsaid);
    }

    @Test
    void the_term_ends_at_the_loss_and_the_kill_comes_after_the_grace() {
        Term term = start(child).term().orElseThrow();
        assertThat(term.remaining()).isLessThanOrEqualTo(Stage.LEASE);

        assertThat(warningsOf(stage::cutOff)).isNotEmpty().noneMatch(line -> line.contains("goes on"));

        assertThat(term.isHeld()).isFalse();
        time.advance(ofMillis(39_999));
        assertThat(puppets.last().asked).singleElement().asString().startsWith("stop LOST");
        time.advance(ofMillis(1));
        assertThat(term.isKilled()).isTrue();
    }

    @Test
    void the_key_is_freed_only_after_the_end_and_the_next_term_reserves_again() {
        start(child);
        long token = stage.record().token();
        stage.cutOff();
        time.advance(ofSeconds(20));
        stage.reconnect();
        time.advance(ofSeconds(15));
        assertThat(stage.record().isFree()).isFalse();
        assertThat(locks.holds().get(0).isReleased()).isFalse();

        puppets.last().end(Exit.stopped());
        time.advance(ofSeconds(2));

        assertThat(stage.record().token()).isGreaterThan(token);
        assertThat(stage.record().length()).isEqualTo(ofSeconds(40));
        assertThat(stage.halts.prepared).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, 33", "true, 3"})
    void a_reconnect_gains_no_time_and_ends_the_grace_beside_an_unmarked_node(boolean hasUnmarked, int seconds) {
        start(child);
        stage.cutOff();
        time.advance(ofSeconds(10));

        shelf.unmarked = hasUnmarked ? List.of("old") : List.of();
        stage.reconnect();

        assertThat(secondsUntilHalt()).isEqualTo(seconds);
    }

    @Test
    void without_a_confirmed_reservation_the_child_starts_and_has_three_seconds() {
        shelf.refusesWrites = true;
        assertThat(start(child).isRunning()).isTrue();

        stage.cutOff();

        assertThat(secondsUntilHalt()).isEqualTo(3);
    }

    @Test
    void a_stop_that_was_slow_before_the_loss_announces_no_halt_during_the_grace() {
        start(child).stepDown(ofMinutes(1));
        time.advance(ofSeconds(10));
        stage.cutOff();

        time.advance(ofSeconds(39));

        assertThat(stage.halts.prepared).isEmpty();
        assertThat(secondsUntilHalt()).isEqualTo(4);
        assertThat(stage.halts.prepared).hasSize(1);
    }

    @Test
    void a_shutdown_gives_the_reservation_up_at_once() {
        start(child).beginToClose();
        time.runUntilIdle();

        assertThat(stage.record().isFree()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"UNSUPPORTED", "SWITCHED_OFF", "NO_RECORDS", "STOP_ON_OUTAGE", "VOLATILE_STORE"})
    void the_log_says_once_for_all_keys_why_it_has_no_effect(UnreservedReason why) {
        switch (why) {
            case UNSUPPORTED -> node = Highlander.with(locks).withoutShutdownHook();
            case SWITCHED_OFF -> node = node.outlast(Duration.ZERO);
            case NO_RECORDS -> locks.storeJobRecords(false);
            case STOP_ON_OUTAGE -> shelf.stopsOnOutage = true;
            default -> shelf.isVolatile = true;
        }

        List<String> warnings = warningsOf(() -> {
            node.start(Key.of("other"), child);
            start(child);
            time.advance(ofMinutes(1));
        });

        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("outageGrace", why == UnreservedReason.NO_RECORDS ? "JOBS_NOT_STORED" : why.advice(""));
        assertThat(shelf.records).isEmpty();
    }

    @Test
    void a_store_that_ceases_to_be_durable_ends_the_reservation_and_the_status_says_so() {
        OpenSingleton singleton = start(child);

        shelf.isVolatile = true;
        time.advance(Stage.LEASE);

        assertThat(stage.record().isFree()).isTrue();
        assertThat(singleton.hints().exposure().map(UnreservedWarning::why)).contains(UnreservedReason.VOLATILE_STORE);
    }

    @Test
    void all_keys_share_the_search_for_a_missing_table_and_reserve_when_it_appears() {
        locks.storeJobRecords(false);
        for (int i = 0; i < 50; i++) {
            node.start(Key.of("key-" + i), child);
            time.advance(ofMillis(100));
        }
        shelf.usesOfRecords.set(0);
        time.advance(ofSeconds(30));
        assertThat(shelf.usesOfRecords).hasValue(3);

        locks.storeJobRecords(true);
        time.advance(ofSeconds(20));

        assertThat(Reservation.openIn(shelf.records.values())).hasSize(50);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "40, 0"})
    void a_setting_of_the_tree_overrules_its_children_and_no_restart_frees_its_key(int ofTree, int warnings) {
        ChildSpec tree = ChildSpec.tree("child", Supervisor.oneForOne(child)).outageGrace(ofSeconds(ofTree));

        assertThat(warningsOf(() -> start(tree))).hasSize(warnings);

        assertThat(stage.record().length()).isEqualTo(ofSeconds(ofTree));
        assertThat(stage.record().endsByRestart()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, true", "40, false"})
    void a_nested_singleton_is_hurried_only_if_the_outer_one_has_no_time(int ofOuter, boolean isKilled) {
        start(ChildSpec.of("outer", puppets).outageGrace(ofSeconds(ofOuter)));
        OpenSingleton inner = start(child);
        stage.cutOff();

        inner.beginToClose();
        time.advance(ofSeconds(2));

        assertThat(inner.term().orElseThrow().isKilled()).isEqualTo(isKilled);
    }

    @Test
    void a_tree_reports_no_child_during_its_grace_and_kills_it_sooner_if_the_reservation_ends() {
        start(ChildSpec.tree("child", Supervisor.oneForOne(ChildSpec.tree("inner", Supervisor.oneForOne(child)))));
        assertThat(stage.record().endsByRestart()).isFalse();
        stage.cutOff();
        assertThat(JobLines.in("dev.highlander.supervisor", Level.SEVERE, () -> time.advance(ofSeconds(10))))
                .isEmpty();

        shelf.unmarked = List.of("old");
        stage.reconnect();
        time.advance(ofMillis(2400));

        assertThat(puppets.last().asked).last().asString().startsWith("kill");
        assertThat(secondsUntilHalt()).isZero();
    }

    @Test
    void a_restart_by_the_supervisor_does_not_shorten_a_grace_that_has_begun() throws Exception {
        Stage.Puppets neighbour = stage.puppets();
        Child root = stage.startRoot(Supervisor.restForOne(ChildSpec.of("cache", neighbour), node.wrap(child)));
        time.advance(ofSeconds(2));
        stage.cutOff();

        neighbour.last().end(Stage.failed("no database"));
        time.advance(ofSeconds(39));
        assertThat(puppets.last().asked).hasSize(1);

        root.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        time.runUntilIdle();
        assertThat(puppets.last().asked).last().asString().startsWith("kill");
    }

    @Test
    void a_shutdown_shortens_the_outage_grace_in_a_tree_to_the_grace() {
        OpenSingleton tree = start(ChildSpec.tree("child", Supervisor.oneForOne(child)));
        stage.cutOff();
        time.advance(ofSeconds(10));

        tree.beginToClose();

        time.advance(ofMillis(4999));
        assertThat(puppets.last().asked).last().asString().startsWith("stop");
        time.advance(ofMillis(1));
        assertThat(puppets.last().asked).last().asString().startsWith("kill");
    }

    @Test
    void the_halt_of_a_tree_names_a_stop_that_threw() {
        ChildSpec orders = ChildSpec.component("orders", () -> {}, () -> {
            throw new IOException();
        });
        OpenSingleton tree = start(ChildSpec.tree("child", Supervisor.oneForOne(orders)));
        stage.cutOff();
        time.runUntil(() -> tree.hints().trouble().isPresent());

        assertThat(secondsUntilHalt()).isEqualTo(43);
        assertThat(stage.halts.prepared).singleElement().asString().contains("orders", IOException.class.getName());
    }

    @Test
    void a_tree_inherits_from_a_wrapped_tree_inside_it() {
        start(ChildSpec.tree(
                "child", Supervisor.oneForOne(node.wrap(ChildSpec.tree("inner", Supervisor.oneForOne(child))))));
        stage.cutOff();

        time.advance(ofSeconds(39));

        assertThat(stage.halts.prepared).isEmpty();
        assertThat(puppets.last().asked).noneMatch(order -> order.startsWith("kill"));
    }

    @Test
    void a_grace_of_milliseconds_gets_a_warning() {
        assertThat(warningsOf(() -> start(child.outageGrace(ofMillis(40)))))
                .singleElement()
                .asString()
                .contains("40 ms");
    }

    @Test
    void an_outage_grace_is_refused_on_a_job_and_out_of_range() {
        ChildSpec job = node.jobs("job", JobSpec.of("job", Schedule.oncePerTerm(), run -> {}))
                .outageGrace(ofSeconds(40));

        assertThatIllegalArgumentException().isThrownBy(() -> node.start(job)).withMessageContaining("outlast");
        assertThatIllegalArgumentException().isThrownBy(() -> node.wrap(job));
        assertThatIllegalArgumentException().isThrownBy(() -> child.outageGrace(ofSeconds(-1)));
        assertThatIllegalArgumentException().isThrownBy(() -> child.outageGrace(Duration.ofDays(2)));
    }
}
