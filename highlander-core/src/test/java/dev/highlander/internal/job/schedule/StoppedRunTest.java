package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.schedule.OneJob.EACH_MINUTE;
import static dev.highlander.internal.job.schedule.OneJob.millis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.RunId;
import dev.highlander.job.RunRecord.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An operator stops the run of second 60, of a job that has retries. */
class StoppedRunTest {
    private final OneJob job = new OneJob(EACH_MINUTE.retries(2, Duration.ofSeconds(1))).until(61);

    @Test
    void the_tick_of_a_stopped_run_is_not_retried_but_the_next_one_is() {
        job.stopRun().end(Outcome.LOST).until(121).end(Outcome.LOST).until(125);

        assertThat(job.stopped).containsExactly("60");
        assertThat(job.history()).containsExactly("60 LOST", "120 LOST", "120 try 2 RUNNING");
        assertThat(job.record().history()).map(Entries::isStopped).containsExactly(false, false, true);
    }

    @Test
    void the_stop_waits_for_its_own_write() {
        job.isStoreSlow = true;
        job.machine.doubtStore();
        job.step().stopRun();
        job.machine.written(millis(61));
        assertThat(job.step().stopped).isEmpty();

        assertThat(job.answer().stopped).containsExactly("60");
        assertThat(job.record().open().orElseThrow().detail()).endsWith("anna");
    }

    @Test
    void a_successor_does_not_retry_it_after_a_crash() {
        job.stopRun().termAt(70).until(110);

        assertThat(job.history()).containsExactly("60 LOST");
        assertThat(job.record().history()).allMatch(Entries::isStopped);
    }

    @Test
    void a_stop_for_another_token_tick_or_attempt_is_refused() {
        assertThat(List.of(new RunId(2, millis(60), 1), new RunId(1, millis(0), 1), new RunId(1, millis(60), 2)))
                .noneMatch(run -> job.machine.stopRun(run, "anna"));
        assertThat(job.step().stopped).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"SUCCEEDED", "FAILED"})
    void a_run_that_ends_before_the_stop_reaches_it_keeps_its_outcome(Outcome outcome) {
        job.isStoreSlow = true;
        job.stopRun().end(outcome).answer().until(121);

        assertThat(job.stopped).isEmpty();
        assertThat(job.history()).containsExactly("60 " + outcome, "120 RUNNING");
        assertThat(job.record().history()).noneMatch(Entries::isStopped);
    }

    @Test
    void a_run_that_ignores_its_stop_is_overdue_and_nothing_begins_beside_it() {
        assertThat(job.stopRun().record().isOverdue(millis(62), 0)).isTrue();

        job.until(190).stopRun();
        assertThat(job.started).containsExactly("60");
        assertThat(job.stopped).containsExactly("60", "60");
    }

    @Test
    void a_time_limit_does_not_erase_the_stop() {
        assertThat(job.stopRun().timeOut().record().history()).allMatch(Entries::isStopped);
        assertThat(job.end(Outcome.LOST).until(110).history()).containsExactly("60 TIMED_OUT");
    }

    @Test
    void a_stopped_run_ends_the_wait_of_a_pause() {
        assertThat(job.pause().stopRun().stopped).containsExactly("60");
        assertThat(job.end(Outcome.LOST).machine.isDone()).isTrue();
    }
}
