package dev.highlander.drills;

import static dev.highlander.drills.judge.MachineClock.millis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.DrilledJob.Habit;
import dev.highlander.drills.DrilledJob.Kind;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Marker;
import dev.highlander.drills.judge.Marker.What;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Each rule of the drill of jobs has a story that breaks it. Times are milliseconds. */
class JobVerdictTest {
    private static final DrilledJob JOB = new DrilledJob("k", "job", Kind.CALENDAR, 5000, Habit.QUICK, false);

    private final JobStory story = new JobStory();

    @Test
    void a_tick_that_begins_twice_is_found() {
        run("a", 1, 5000, 5000, 5300);
        assertThat(verdict().begunTwice()).isEmpty();

        run("b", 2, 5000, 6000, 6300);
        assertThat(verdict().begunTwice()).singleElement().asString().contains("began twice");
    }

    @Test
    void two_runs_at_once_are_found_also_in_one_process() {
        run("a", 1, 5000, 5000, 10_200);
        run("a", 1, 10_000, 10_000, 10_300);

        assertThat(verdict().overlaps()).singleElement().asString().contains("two runs at once");
    }

    @Test
    void two_holders_are_found_even_if_they_run_nothing() {
        line("a", 5000, "HELD k 1");
        line("b", 6000, "HELD k 2");
        line("a", 7000, "HELD other 1");
        assertThat(verdict().twoHolders()).isEmpty();

        line("a", 7000, "HELD k 1");
        assertThat(verdict().twoHolders()).hasSize(1);
    }

    @Test
    void a_frozen_run_overlaps_nothing_unless_it_goes_on() {
        line("a", 5000, "BEGIN job 5000 1 1");
        line("a", 5000, "STEP job 5000 1 1");
        mark(5010, What.FROZEN, "a");
        run("b", 2, 10_000, 10_000, 10_300);
        mark(10_100, What.RESUMED, "a");
        assertThat(verdict().overlaps()).isEmpty();

        line("a", 10_200, "STEP job 5000 1 1");
        assertThat(verdict().overlaps()).isNotEmpty();
    }

    @Test
    void a_record_that_is_absent_or_untrue_is_found() {
        run("a", 1, 5000, 5000, 5300);
        run("a", 1, 15_000, 15_000, 15_300);
        RunRecord first = entry(5000, 1, Outcome.SUCCEEDED);
        RunRecord missed = entry(10_000, 0, Outcome.MISSED);
        RunRecord last = entry(15_000, 1, Outcome.SUCCEEDED);

        assertThat(records(last, missed, first)).isEmpty();
        assertThat(records(last)).as("older entries are kept").isEmpty();
        assertThat(records(last, first)).singleElement().asString().contains("no record of the tick");
        assertThat(records(missed, first)).singleElement().asString().contains("no record of try 1");
        assertThat(records(last, entry(10_000, 1, Outcome.SUCCEEDED), first)).hasSize(1);
        assertThat(records(entry(15_000, 1, Outcome.FAILED), missed, first)).hasSize(1);
        assertThat(records(entry(15_000, 1, Outcome.RUNNING), missed, first)).hasSize(1);
        assertThat(records(last, entry(15_000, 0, Outcome.MISSED), missed, first))
                .hasSize(1);
        assertThat(records(last, missed, entry(5000, 1, Outcome.LOST))).hasSize(1);
    }

    @Test
    void an_old_failure_in_a_full_history_does_not_hide_the_runs_after_it() {
        List<RunRecord> history = new ArrayList<>(List.of(entry(0, 1, Outcome.LOST)));
        for (long tick = 5000; tick <= 150_000; tick += 5000) {
            run("a", 1, tick, tick, tick + 300);
            history.add(0, entry(tick, 1, Outcome.SUCCEEDED));
            if (history.size() > JobRecord.MAX_ENTRIES) {
                history.remove(history.size() - 2);
            }
            story.add("job", history);
        }

        assertThat(verdict().untrueRecords()).noneMatch(wrong -> wrong.contains("no record"));
    }

    @Test
    void a_tick_that_a_short_handover_loses_is_found() {
        handOver(11_000);

        assertThat(verdict().missedWithoutFault(millis(16_000)))
                .singleElement()
                .asString()
                .contains("lost the tick");
    }

    @Test
    void a_handover_may_lose_a_tick_whose_next_one_was_due_before_its_end() {
        handOver(15_100);

        assertThat(verdict().missedWithoutFault(millis(16_000))).isEmpty();
    }

    @Test
    void a_delay_that_begins_anew_is_found() {
        DrilledJob delay = new DrilledJob("k", "job", Kind.DELAY, 5000, Habit.QUICK, false);
        run("a", 1, 5000, 5000, 5300);
        run("a", 1, 10_300, 10_300, 10_600);
        run("b", 2, 11_000, 11_000, 11_300);

        assertThat(new JobVerdict(story, delay).missedWithoutFault(millis(16_000)))
                .singleElement()
                .asString()
                .contains("a delay of 400 ms");
    }

    private void handOver(long end) {
        line("a", 0, "STATE true k");
        run("a", 1, 5000, 5000, 5300);
        mark(9990, What.FAULT, "a");
        line("b", end, "STATE true k");
        run("b", 2, 15_000, 15_200, 15_500);
    }

    private void run(String process, long token, long tick, long from, long to) {
        String which = " job " + tick + " 1 " + token;
        line(process, from, "BEGIN" + which);
        line(process, from, "STEP" + which);
        line(process, to, "DONE" + which);
    }

    private void line(String process, long at, String words) {
        story.add(process, millis(at) + " " + words);
    }

    private void mark(long at, What what, String process) {
        story.markers.add(new Marker(millis(at), what, process, Fault.SIGTERM));
    }

    private static RunRecord entry(long tick, int attempt, Outcome outcome) {
        Instant at = Instant.ofEpochMilli(tick);
        return new RunRecord(at, at, 1, outcome, attempt, false, "a", 1, Optional.empty(), Optional.empty(), "");
    }

    private List<String> records(RunRecord... history) {
        story.add("job", List.of(history));
        return verdict().untrueRecords();
    }

    private JobVerdict verdict() {
        return new JobVerdict(story, JOB);
    }
}
