package dev.highlander.internal.job.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Reason;
import dev.highlander.internal.singleton.Endings;
import dev.highlander.lock.Hold;
import java.util.List;
import org.junit.jupiter.api.Test;

/** These words look like messages, but nodes store them and decide by them. Never change them. */
class PromisedWordsTest {
    @Test
    void the_words_of_jobs_stay() {
        assertThat(JobRecord.BEHIND_ITS_GROUP).isEqualTo("a run of another job of its group had not ended");
        assertThat(JobRecord.BEHIND_OTHERS).isEqualTo("it was still waiting for its turn");
        assertThat(Entries.invalidRow("Why.")).isEqualTo("its row is invalid. Why");
        assertThat(CommandRuns.ALREADY_SUCCEEDED).isEqualTo("already succeeded");
        assertThat(CommandRuns.ONCE_PER).isEqualTo("--once-per ");
        assertThat(AgentRecords.REMOVED).isEqualTo("removed");
        assertThat(Entries.stopped(Entries.begun(0, 1, false, "a", 1, 0, ""), "anna")
                        .detail())
                .isEqualTo("it was told to stop by anna");
    }

    @Test
    void the_endings_in_a_ledger_keep_their_meaning() {
        assertThat(List.of("failed", "start failed", "timed out", "no progress", "crash loop"))
                .allMatch(Endings::isFailure)
                .noneMatch(Endings::isDone);
        assertThat(List.of("completed", "skipped")).allMatch(Endings::isDone).noneMatch(Endings::isFailure);
        assertThat(Endings.of(Reason.STEPPED_DOWN)).isEqualTo("stepped down");
        assertThat(Endings.MOVED).isEqualTo("moved on request");
        assertThat(Hold.NOT_STARTED).isEqualTo("not started");
    }
}
