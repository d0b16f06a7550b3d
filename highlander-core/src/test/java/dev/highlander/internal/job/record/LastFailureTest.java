package dev.highlander.internal.job.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.util.List;
import org.junit.jupiter.api.Test;

class LastFailureTest {
    private JobRecord record = JobRecord.blank(Key.of("orders"), "orders");
    private String node = "a";
    private long tick;

    /** Adds runs, each through the stored form, and returns the last one. */
    private RunRecord add(int count, Outcome outcome, boolean byHand) {
        for (int i = 0; i < count; i++) {
            RunRecord run = Entries.begun(++tick, 1, byHand, node, 1, tick, "");
            String content = record.with(run)
                    .withOpenAs(Entries.ended(run, outcome, tick, ""))
                    .content();
            assertThat(content).hasSizeLessThan(Messages.MAX_LENGTH);
            record = JobRecord.parse(content).orElseThrow();
        }
        return record.history().get(0);
    }

    @Test
    void only_the_last_failure_and_the_last_loss_after_it_stay_in_a_full_history() {
        for (String name : List.of("a", "a long name ".repeat(15))) {
            node = name;
            for (Outcome outcome : List.of(Outcome.FAILED, Outcome.TIMED_OUT)) {
                RunRecord failure = add(2, outcome, false);
                RunRecord lost = add(2, Outcome.LOST, false);
                add(50, Outcome.SUCCEEDED, false);

                assertThat(record.history())
                        .hasSizeLessThanOrEqualTo(JobRecord.MAX_ENTRIES)
                        .filteredOn(run -> run.outcome() != Outcome.SUCCEEDED)
                        .containsExactly(lost, failure);
            }
        }
    }

    @Test
    void a_stopped_run_is_the_last_failure_but_does_not_count_against_its_node() {
        add(FailedRuns.IN_A_ROW - 1, Outcome.FAILED, false);
        RunRecord stopped = Entries.lost(Entries.stopped(Entries.begun(++tick, 1, false, node, 1, tick, ""), "anna"));
        record = record.with(stopped);
        assertThat(FailedRuns.inTerm(record, 1)).isFalse();

        add(1, Outcome.LOST, false);
        add(50, Outcome.SUCCEEDED, false);
        assertThat(FailedRuns.last(record.history())).contains(stopped);
    }

    @Test
    void an_old_failure_passes_neither_for_the_latest_result_nor_for_the_run_to_retry() {
        RunRecord failure = add(1, Outcome.FAILED, false);
        RunRecord lost = add(1, Outcome.LOST, false);
        RunRecord success = add(30, Outcome.SUCCEEDED, true);
        add(30, Outcome.SKIPPED, true);

        assertThat(record.history()).endsWith(success, lost, failure);
    }

    @Test
    void each_key_has_a_place_of_its_own_for_the_output_of_its_failure() {
        String nearlyLongest = "\ud83d\ude00".repeat(49);

        assertThat(List.of("#1", "_1", "#1:2", "a", nearlyLongest + "a", nearlyLongest + "b"))
                .map(Key::parse)
                .flatMap(LastOutput::placesOf)
                .doesNotHaveDuplicates();
        assertThat(LastOutput.placeOfFailure(Key.of("orders"))).hasToString("orders.failed-12c500ed");
    }
}
