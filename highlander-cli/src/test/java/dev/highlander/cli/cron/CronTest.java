package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code --once-per}, {@code --if-free}, {@code --time-limit} and {@code --quiet}, on lock files. */
class CronTest extends Crontab {
    /** With {@code --once-per}, a start on a drained machine or behind a hung holder must not wait for ever, because cron adds more. */
    @Test
    void a_drained_machine_ends_at_once() throws Exception {
        assertThat(ask("drain", "web-1", "--force").status()).isZero();

        Wrapper night = run(75, "--once-per 12h --quiet", RUNS);

        assertThat(night.out()).isEmpty();
        assertThat(night.toString()).contains("drained", "--once-per");
    }

    @Test
    void the_wait_for_a_hung_holder_ends() throws Exception {
        start("web-0", "--once-per 1ms", HANGS).awaitOut("ran");

        Wrapper night = run(75, "--once-per 1ms --quiet", RUNS);

        assertThat(night.err()).singleElement().asString().contains("web-0", "--once-per", "--time-limit");
    }

    /** Otherwise a hung command keeps its key for ever, and no machine runs the job again. */
    @Test
    void a_command_is_stopped_at_its_time_limit_and_has_failed_whatever_its_status() throws Exception {
        Wrapper night = run(124, "--once-per 12h --time-limit 1s --quiet", "trap 'exit 0' TERM; read go");

        assertThat(night.err())
                .filteredOn(line -> line.contains("limit of 1 s"))
                .hasSize(2);
        assertThat(record().history()).extracting(RunRecord::outcome).containsExactly(Outcome.TIMED_OUT);
        assertThat(record().lastSuccess()).isEmpty();
    }

    @Test
    void a_command_is_recorded_as_lost_if_its_process_is_killed() throws Exception {
        Wrapper killed = start("web-0", "--once-per 12h", HANGS);
        killed.awaitOut("ran");
        assertThat(record().history()).extracting(RunRecord::outcome).containsExactly(Outcome.RUNNING);

        killed.kill();

        assertThat(run(0, "--once-per 12h", RUNS).out()).containsExactly("ran");
        assertThat(record().history()).extracting(RunRecord::outcome).containsExactly(Outcome.SUCCEEDED, Outcome.LOST);
    }

    /** If a process compared the last success with the time at the end of its wait, a slow job would run on every machine. */
    @Test
    void a_success_counts_for_all_that_have_waited_for_it() throws Exception {
        Wrapper holder = start("web-0", "--if-free", HANGS + "; exit 3");
        holder.awaitOut("ran");
        Wrapper first = start("web-1", "--once-per 1ms --time-limit 1h", RUNS);
        Wrapper second = start("web-2", "--once-per 1ms --time-limit 1h", RUNS);
        first.awaitErr("standing by");
        second.awaitErr("standing by");

        holder.write("go\n");

        assertThat(first.await()).as("%s", first).isZero();
        assertThat(second.await()).as("%s", second).isZero();
        assertThat(Stream.concat(first.out().stream(), second.out().stream())).containsExactly("ran");
        assertThat(record().history())
                .extracting(run -> run.outcome() + " " + run.detail())
                .containsExactly("SKIPPED already succeeded", "SUCCEEDED ", "FAILED exit status 3");
    }

    /** Cron mails whatever a job writes. */
    @Test
    void a_healthy_night_is_silent_and_a_failure_is_not() throws Exception {
        assertThat(run(3, "--once-per 12h --quiet", "exit 3").err())
                .singleElement()
                .asString()
                .contains("status 3");

        Wrapper runs = start("web-2", "--once-per 12h --quiet", HANGS);
        runs.awaitOut("ran");
        assertThat(run(75, "--if-free --quiet", RUNS).err()).isEmpty();
        runs.write("go\n");
        assertThat(runs.await()).isZero();
        assertThat(runs.err()).isEmpty();

        Wrapper skipped = run(0, "--once-per 12h --quiet", RUNS);
        assertThat(skipped.out()).isEmpty();
        assertThat(skipped.err()).isEmpty();
    }

    /** Neither a run that begins late nor a run by hand may take the next night's run away. */
    @Test
    void a_night_has_its_run_after_a_short_day_and_a_late_start() throws Exception {
        Instant tick = Instant.now().minus(Duration.ofHours(23));
        succeeded(tick, tick.plus(Duration.ofHours(3)));

        assertThat(run(0, "--once-per 24h", RUNS).out()).containsExactly("ran");
    }

    @Test
    void a_run_by_hand_replaces_no_scheduled_run() throws Exception {
        Instant tick = Instant.now().minus(Duration.ofDays(1));
        succeeded(tick, tick);
        run(0, "--if-free", RUNS);

        assertThat(run(0, "--once-per 12h", RUNS).out()).containsExactly("ran");
        assertThat(record().history()).extracting(RunRecord::byHand).containsExactly(false, true, false);
    }

    /** A success under a clock that is ahead must not block the job until that date. */
    @Test
    void a_success_in_the_future_does_not_count_and_is_reported_once() throws Exception {
        Instant ahead = Instant.now().plus(Duration.ofDays(400));
        succeeded(ahead, ahead);

        Wrapper night = run(0, "--once-per 12h --quiet", RUNS);

        assertThat(night.out()).containsExactly("ran");
        assertThat(night.err()).singleElement().asString().contains("web-0", "future");
        assertThat(run(0, "--once-per 1ms --quiet", RUNS).err()).isEmpty();
    }

    /** Nobody holds a paused key, but a job must not wait for it, or cron would pile up processes. */
    @Test
    void a_job_that_does_not_wait_ends_while_its_key_is_paused() throws Exception {
        assertThat(ask("pause", "backup", "--force").status()).isZero();

        assertThat(run(75, "--if-free", RUNS).toString()).contains("backup is paused");
    }

    @Test
    void killed_background_work_is_recorded_and_the_run_stays_a_success() throws Exception {
        run(0, "--once-per 12h", "sleep 600 &");

        assertThat(record().lastSuccess()).map(RunRecord::detail).hasValue("background work was killed");
    }
}
