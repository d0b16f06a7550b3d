package dev.highlander.drills.judge;

import static dev.highlander.drills.judge.MachineClock.millis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.AgentVerdict.Start;
import dev.highlander.drills.judge.AgentVerdict.Strike;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AgentVerdictTest {
    private static final Instant TICK = Instant.EPOCH;
    private static final long END = millis(10_000);

    private static Start start(Optional<Instant> tick, String node, long token, long from, Line.Kind last) {
        return new Start(
                "k", node, tick, 1, List.of(new Line(from, Line.Kind.START, token), new Line(END, last, token)));
    }

    private static List<String> ofDaemons(Fault fault, Set<String> changed, Start... starts) {
        List<Strike> strikes = List.of(new Strike(fault, "a", END, END, changed));
        return new AgentVerdict(List.of(starts), strikes, Map.of(), List.of(), List.of()).violations();
    }

    private static List<String> ofRuns(Fault fault, Outcome outcome, Instant due, Start... starts) {
        RunRecord entry =
                new RunRecord(TICK, TICK, 1, outcome, 1, false, "a", 1, Optional.empty(), Optional.empty(), "");
        List<Strike> strikes = List.of(new Strike(fault, "a", END, END, Set.of("k")));
        return new AgentVerdict(List.of(starts), strikes, Map.of("k", List.of(entry)), List.of(due), List.of())
                .violations();
    }

    @Test
    void a_daemon_runs_once_and_ends_only_for_its_own_cause() {
        Start daemon = start(Optional.empty(), "a", 1, 0, Line.Kind.RUN);
        Start second = start(Optional.empty(), "b", 2, END / 2, Line.Kind.RUN);

        assertThat(ofDaemons(Fault.RELOAD, Set.of("k"), daemon)).isEmpty();
        assertThat(ofDaemons(Fault.RELOAD, Set.of("other"), daemon)).anyMatch(line -> line.contains("without a cause"));
        assertThat(ofDaemons(Fault.DRAIN, Set.of(), second)).anyMatch(line -> line.contains("without a cause"));
        assertThat(ofDaemons(Fault.RELOAD, Set.of("k"), daemon, second)).anyMatch(line -> line.contains("twice at"));
    }

    @Test
    void a_run_outlasts_a_drain_and_a_reload_and_has_a_true_record() {
        Start cut = start(Optional.of(TICK), "a", 1, 0, Line.Kind.RUN);

        assertThat(ofRuns(Fault.SIGKILL, Outcome.LOST, TICK, cut)).isEmpty();
        assertThat(ofRuns(Fault.DRAIN, Outcome.LOST, TICK, cut)).anyMatch(line -> line.contains("without a cause"));
        assertThat(ofRuns(Fault.RELOAD, Outcome.LOST, TICK, cut)).anyMatch(line -> line.contains("without a cause"));
        assertThat(ofRuns(Fault.SIGKILL, Outcome.SUCCEEDED, TICK, cut)).anyMatch(line -> line.contains("untrue"));
        assertThat(ofRuns(Fault.SIGKILL, Outcome.MISSED, TICK, cut)).anyMatch(line -> line.contains("untrue"));
        assertThat(ofRuns(Fault.SIGKILL, Outcome.LOST, TICK, cut, cut)).anyMatch(line -> line.contains("began twice"));
        assertThat(ofRuns(Fault.SIGKILL, Outcome.LOST, TICK.plusSeconds(60), cut))
                .anyMatch(line -> line.contains("no record of the tick"));
    }

    @Test
    void a_stop_ends_only_its_own_run_and_no_retry_follows() {
        Start cut = start(Optional.of(TICK), "a", 1, 0, Line.Kind.RUN);
        Start retry = new Start("k", "a", cut.tick(), 2, List.of(new Line(2 * END, Line.Kind.STOP, 1)));

        assertThat(afterStopOf("k", cut)).isEmpty();
        assertThat(afterStopOf("other", cut)).anyMatch(line -> line.contains("without a cause"));
        assertThat(afterStopOf("k", cut, retry)).anyMatch(line -> line.contains("retried"));
    }

    private static List<String> afterStopOf(String key, Start... starts) {
        List<Strike> strikes = List.of(new Strike(Fault.STOP_RUN, "a", END / 2, END, Set.of(key)));
        return new AgentVerdict(List.of(starts), strikes, Map.of(), List.of(), List.of()).violations();
    }

    @Test
    void jobs_of_one_machine_move_only_after_a_fault_and_after_their_runs() {
        assertThat(partings(Fault.DRAIN, END)).isEmpty();
        assertThat(partings(Fault.DRAIN, END / 2)).singleElement().asString().contains("at once");
        assertThat(partings(Fault.RELOAD, END)).singleElement().asString().contains("without a cause");
    }

    private static List<String> partings(Fault fault, long movedAt) {
        List<Start> runs = List.of(
                start(Optional.of(TICK), "a", 1, 0, Line.Kind.STOP),
                start(Optional.of(TICK), "b", 2, movedAt, Line.Kind.STOP));
        return new AgentVerdict(runs, List.of(new Strike(fault, "a", 1, 2, Set.of())), Map.of(), List.of(), List.of())
                .partings(Set.of("k"));
    }
}
