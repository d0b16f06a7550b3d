package dev.highlander.drills.judge;

import static dev.highlander.drills.judge.MachineClock.millis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Marker.What;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Stories told by hand; times in milliseconds. */
class CommandVerdictTest {
    private final Map<String, List<Line>> logs = new LinkedHashMap<>();
    private final List<Marker> markers = new ArrayList<>();

    @Test
    void an_old_command_that_writes_after_a_thaw_is_measured_by_itself() {
        command("a", 1, 0, 100);
        marker(101, What.FROZEN, "a", Fault.FREEZE_GROUP);
        command("b", 2, 300, 900);
        marker(500, What.RESUMED, "a", Fault.FREEZE_GROUP);
        lines("a", 1, 501, 508);

        CommandVerdict verdict = judge(false);

        assertThat(verdict.afterThaw()).containsExactly(millis(8));
        assertThat(verdict.verdict().good()).isTrue();
    }

    @Test
    void a_command_that_writes_beside_its_successor_during_a_freeze_is_an_overlap() {
        command("a", 1, 0, 310);
        marker(100, What.FROZEN, "a", Fault.FREEZE_NODE);
        command("b", 2, 300, 900);
        marker(500, What.RESUMED, "a", Fault.FREEZE_NODE);

        CommandVerdict verdict = judge(false);

        assertThat(verdict.afterThaw()).containsExactly(0L);
        assertThat(verdict.verdict().worstOverlap()).isPositive();
    }

    @Test
    void a_command_that_nobody_has_replaced_goes_on_after_a_freeze() {
        command("a", 1, 0, 100);
        marker(101, What.FROZEN, "a", Fault.FREEZE_GROUP);
        marker(500, What.RESUMED, "a", Fault.FREEZE_GROUP);
        lines("a", 1, 501, 700);
        command("b", 2, 690, 900);

        CommandVerdict verdict = judge(false);

        assertThat(verdict.afterThaw()).isEmpty();
        assertThat(verdict.verdict().worstOverlap()).isPositive();
    }

    @Test
    void a_cluster_that_was_split_is_judged_from_the_heal() {
        marker(100, What.FAULT, "a", Fault.SILENCE);
        command("a", 1, 0, 900);
        command("b", 2, 300, 740);
        marker(700, What.HEALED, "a", Fault.SILENCE);

        CommandVerdict verdict = judge(true);

        assertThat(verdict.afterHeal())
                .singleElement()
                .satisfies(time -> assertThat(time).isBetween(millis(35), millis(45)));
        assertThat(verdict.verdict().good()).isTrue();
        assertThat(judge(false).verdict().good()).as("with a quorum").isFalse();
    }

    @Test
    void a_command_that_starts_after_the_heal_counts_as_well_until_the_sides_have_met() {
        marker(100, What.FAULT, "a", Fault.SILENCE);
        command("a", 1, 0, 900);
        marker(600, What.HEALED, "a", Fault.SILENCE);
        command("b", 2, 700, 740);

        CommandVerdict verdict = judge(true);

        assertThat(verdict.afterHeal())
                .singleElement()
                .satisfies(time -> assertThat(time).isBetween(millis(135), millis(145)));
        assertThat(verdict.verdict().good()).isTrue();
    }

    @Test
    void two_commands_without_a_split_are_an_overlap_without_a_quorum_too() {
        command("a", 1, 0, 100);
        command("b", 2, 90, 200);

        assertThat(judge(true).verdict().worstOverlap()).isPositive();
    }

    private void command(String process, long token, long from, long to) {
        line(process, from, Line.Kind.START, token);
        lines(process, token, from + 1, to);
    }

    private void lines(String process, long token, long from, long to) {
        for (long at = from; at <= to; at++) {
            line(process, at, Line.Kind.RUN, token);
        }
    }

    private void line(String process, long at, Line.Kind kind, long token) {
        logs.computeIfAbsent(process, name -> new ArrayList<>()).add(new Line(millis(at), kind, token));
    }

    private void marker(long at, What what, String process, Fault fault) {
        markers.add(new Marker(millis(at), what, process, fault));
    }

    /** All processes are dead by then, as at the end of a drill. */
    private CommandVerdict judge(boolean runsOnBothSides) {
        List<Marker> all = new ArrayList<>(markers);
        logs.keySet().forEach(process -> all.add(new Marker(millis(1000), What.DEAD, process, Fault.SIGKILL)));
        try (MachineLoad load = new MachineLoad()) {
            return CommandVerdict.of(
                    logs.entrySet().stream()
                            .map(log -> new NodeLog(log.getKey(), log.getValue()))
                            .toList(),
                    all,
                    runsOnBothSides,
                    load);
        }
    }
}
