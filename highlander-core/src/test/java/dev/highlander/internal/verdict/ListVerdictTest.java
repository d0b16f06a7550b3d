package dev.highlander.internal.verdict;

import static dev.highlander.internal.verdict.Situation.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.request.Departures;
import dev.highlander.job.RunRecord.Outcome;
import org.junit.jupiter.api.Test;

class ListVerdictTest {
    private static Situation reader() {
        return Situation.running().job(Outcome.SUCCEEDED);
    }

    @Test
    void healthy_jobs_are_only_counted_and_can_be_found_by_name() {
        Situation situation = reader().listing("t", 300, Outcome.SUCCEEDED).listing("busy", 4, Outcome.RUNNING);
        Verdict verdict = situation.verdict();
        ListVerdict list = verdict.keys().getFirst().list().orElseThrow();

        assertThat(verdict.overall()).isEqualTo(Verdict.Overall.WELL);
        assertThat(list.counts()).isEqualTo(new ListVerdict.Counts(304, 4, 0, 0, 0));
        assertThat(verdict.withoutSummedUp(
                        situation.reading(NOW, Departures.Scope.ALL_KEYS).jobs()))
                .hasSize(1);
        assertThat(list.job("t77")).isPresent();
    }

    @Test
    void ten_failing_jobs_are_shown_and_one_concern_stands_for_the_others() {
        Verdict verdict = reader().listing("t", 300, Outcome.FAILED).verdict();

        assertThat(verdict.keys().getFirst().jobs()).hasSize(11);
        assertThat(verdict.concerns()).map(Concern::code).hasSize(11).containsOnly("RUN_FAILED", "MORE_JOBS_FAILING");
    }

    @Test
    void refused_rows_are_one_problem() {
        ListMark.Refusal refusal = ListMark.Refusal.NONE.and(ListMark.Cause.TOO_MANY, "t");
        Verdict verdict = Situation.running()
                .recordProblem(refusal.sentence().orElseThrow())
                .job(Outcome.SUCCEEDED)
                .marked(ListMark.NONE.with(refusal))
                .verdict();

        assertThat(verdict.concerns()).map(Concern::code).containsExactly("ROWS_REFUSED");
    }
}
