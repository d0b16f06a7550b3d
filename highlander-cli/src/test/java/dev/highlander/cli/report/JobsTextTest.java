package dev.highlander.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.lock.Key;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JobsTextTest {
    private static RunRecord run(String node, long second) {
        Instant at = Instant.ofEpochSecond(second);
        return new RunRecord(
                at, at, 1, RunRecord.Outcome.SUCCEEDED, 1, false, node, 1, Optional.of(at), Optional.of(at), "");
    }

    @Test
    void the_latest_run_comes_first_after_a_wrong_clock() {
        JobStatus job = JobRecord.blank(Key.of("backup"), "backup")
                .with(run("ahead", 500))
                .with(run("right", 10))
                .status(0, 0, true, Optional.empty(), Map.of());

        assertThat(JobsText.runs(List.of(job), 1)).contains("right");
    }

    @Test
    void the_history_names_a_failure_that_is_beyond_its_limit() {
        JobStatus job = JobRecord.blank(Key.of("backup"), "backup")
                .with(Entries.ended(run("a", 1), RunRecord.Outcome.FAILED, 2000, "exit status 3"))
                .with(run("a", 10))
                .status(0, 0, true, Optional.empty(), Map.of());

        assertThat(HistoryText.tables(Optional.empty(), List.of(job), 1)).contains("exit status 3");
    }
}
