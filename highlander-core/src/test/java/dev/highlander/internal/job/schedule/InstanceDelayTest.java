package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.schedule.InstanceDelay.ENDLESS;
import static dev.highlander.internal.job.schedule.OneJob.every;
import static dev.highlander.internal.job.schedule.OneJob.millis;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.job.JobSpec;
import dev.highlander.job.JobTask;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Spring's initial delay through deployments. The first instance starts at second 0, and gets the key at second 1. */
class InstanceDelayTest {
    private static final Schedule RATE = Schedule.fixedRate(ofSeconds(10));
    private static final Schedule DELAY = Schedule.fixedDelay(ofSeconds(10));
    private static final Schedule DAILY = Schedule.fixedRate(ofDays(1));

    private static JobSpec inSpring(Schedule schedule, Duration delay) {
        return JobSpec.of("job", schedule.initialDelay(delay), (JobTask & InstanceDelay.Marker) run -> {});
    }

    /** Starts a new instance, which gets the key two seconds later. */
    private static OneJob deploy(OneJob job, long second, JobSpec spec) {
        job.spec = spec;
        job.opened = millis(second);
        return job.termAt(second + 2);
    }

    /** Gives the key back to the first instance. */
    private static OneJob rollBack(OneJob job, long second) {
        job.opened = millis(0);
        return job.stop().termAt(second);
    }

    /** Deploys {@code spec} at second 50, after a run at second 1. */
    private static OneJob deployedAfterARun(JobSpec spec) {
        return deploy(new OneJob(every(spec.schedule().initialDelay(Duration.ZERO))).succeed(), 50, spec);
    }

    @Test
    void a_new_instance_waits_from_its_own_start_and_stores_that() {
        for (Schedule schedule : List.of(RATE, DELAY)) {
            OneJob job = deployedAfterARun(inSpring(schedule, ofSeconds(40)));
            assertThat(job.record().due()).isEqualTo(millis(90));
            assertThat(job.until(90).started).containsExactly("1", "90");
        }
    }

    @Test
    void the_ticks_of_the_takeover_do_not_count_as_missed() {
        JobSpec spec = inSpring(RATE, ofSeconds(40));
        assertThat(deployedAfterARun(spec).history()).containsExactly("1 SUCCEEDED", "11..41 SKIPPED");
        assertThat(deployedAfterARun(spec.withoutLateTicks()).history())
                .containsExactly("1 SUCCEEDED", "11..51 SKIPPED");
    }

    @Test
    void a_standby_that_is_old_enough_does_not_wait() {
        OneJob job = new OneJob(inSpring(DELAY, ofSeconds(40))).until(41).succeed();
        assertThat(job.termAt(60).started).containsExactly("41", "51");
    }

    @Test
    void an_instance_waits_at_most_five_minutes_but_a_first_tick_has_the_whole_delay() {
        JobSpec spec = inSpring(DELAY, ofHours(1));
        assertThat(deployedAfterARun(spec).record().due()).isEqualTo(millis(350));
        assertThat(deploy(new OneJob(spec), 50, spec).record().due()).isEqualTo(millis(3601));
        assertThat(deploy(new OneJob(spec), 3500, spec).record().due()).isEqualTo(millis(3800));
    }

    @Test
    void a_new_daily_job_begins_although_it_is_deployed_every_20_hours() {
        for (Schedule daily : List.of(DAILY, Schedule.fixedDelay(ofDays(1)))) {
            JobSpec spec = inSpring(daily, ofDays(1));
            OneJob job = deploy(new OneJob(spec).until(72_000), 72_000, spec);
            assertThat(job.until(144_000).started).containsExactly("86401");
        }
    }

    @Test
    void a_warm_instance_does_not_wait_for_the_delay_of_one_that_has_left() {
        for (Schedule schedule : List.of(RATE, DELAY)) {
            OneJob job = rollBack(deployedAfterARun(inSpring(schedule, ofSeconds(40))), 60);
            assertThat(job.started).containsExactly("1", "60");
            assertThat(job.logged).noneMatch(entry -> entry.endsWith("MISSED"));
        }
        OneJob seldom = deployedAfterARun(inSpring(Schedule.fixedRate(ofSeconds(55)), ofSeconds(40)));
        assertThat(rollBack(seldom, 60).started).containsExactly("1", "60");
    }

    @Test
    void a_half_warm_instance_waits_only_for_its_own_delay() {
        OneJob job = deployedAfterARun(inSpring(RATE, ofSeconds(40))).stop();
        job.opened = millis(30);
        assertThat(job.termAt(60).until(70).started).containsExactly("1", "70");
    }

    @Test
    void a_tick_is_not_taken_back_to_before_its_original_time() {
        JobSpec rate = inSpring(Schedule.fixedRate(ofSeconds(70)), ofSeconds(40));
        assertThat(rollBack(deployedAfterARun(rate), 60).record().due()).isEqualTo(millis(71));

        JobSpec delay = inSpring(Schedule.fixedDelay(ofSeconds(30)), ofSeconds(40));
        OneJob ended = deploy(new OneJob(delay).until(48).succeed(), 50, delay);
        assertThat(rollBack(ended, 60).record().due()).isEqualTo(millis(78));
        OneJob beganLate = deploy(new OneJob(delay).leapTo(45), 50, delay);
        assertThat(rollBack(beganLate, 60).record().due()).isEqualTo(millis(75));
    }

    @Test
    void a_slow_clock_takes_no_tick_back_to_one_that_the_history_accounts_for() {
        OneJob job = rollBack(deployedAfterARun(inSpring(RATE, ofSeconds(40))), 41);
        assertThat(job.until(51).history()).containsExactly("1 SUCCEEDED", "11..41 SKIPPED", "51 RUNNING");
    }

    @Test
    void the_first_tick_of_a_new_job_is_not_taken_back() {
        JobSpec spec = inSpring(RATE, ofSeconds(40));
        assertThat(rollBack(deploy(new OneJob(spec), 30, spec), 45).record().due())
                .isEqualTo(millis(70));
    }

    @Test
    void a_retry_is_taken_back_but_keeps_its_pause() {
        JobSpec spec = inSpring(DAILY, ofSeconds(40)).retries(1, ofSeconds(20));
        OneJob failed = deploy(new OneJob(spec).until(45).end(Outcome.FAILED), 50, spec);
        assertThat(rollBack(failed, 60).until(64).started).containsExactly("41");
        assertThat(failed.until(65).started).containsExactly("41", "41 try 2");

        OneJob lost = deploy(new OneJob(spec).until(45), 50, spec);
        assertThat(rollBack(lost, 60).record().retryAt()).isEqualTo(millis(80));
    }

    @Test
    void nothing_is_taken_back_from_an_incomplete_record() {
        OneJob job = deployedAfterARun(inSpring(RATE, ofSeconds(40)));
        job.opened = millis(0);
        assertThat(job.termAt(60, 4, OptionalLong.of(3)).until(90).started).containsExactly("1", "90");
    }

    @Test
    void a_postponed_tick_does_not_begin_if_a_term_without_a_record_may_have_taken_it_back() {
        JobSpec spec = inSpring(Schedule.fixedRate(ofSeconds(55)), ofSeconds(40));
        OneJob job = deployedAfterARun(spec).termAt(70, 4, OptionalLong.of(3));
        assertThat(job.until(145).history()).containsExactly("1 SUCCEEDED", "56 UNKNOWN", "145 RUNNING");

        OneJob withoutTermBetween = deployedAfterARun(spec);
        withoutTermBetween.isRestored = true;
        assertThat(withoutTermBetween.termAt(70).until(90).started).containsExactly("1", "90");
    }

    @Test
    void without_a_store_a_tick_is_taken_back_only_by_a_whole_period() {
        OneJob often = deployedAfterARun(inSpring(RATE, ofSeconds(40)));
        OneJob seldom = deployedAfterARun(inSpring(Schedule.fixedRate(ofSeconds(55)), ofSeconds(40)));
        for (OneJob job : List.of(often, seldom)) {
            job.stop().hasStore = false;
            job.stored = job.machine.record();
            rollBack(job, 60).until(90);
        }
        assertThat(often.started).containsExactly("1", "60");
        assertThat(seldom.started).containsExactly("1", "90");
    }

    @Test
    void no_tick_moves_earlier() {
        assertThat(deployedAfterARun(inSpring(DAILY, ofSeconds(40))).record().due())
                .isEqualTo(millis(86_401));
    }

    @Test
    void the_retry_of_a_lost_run_waits_too() {
        JobSpec spec = inSpring(DAILY, ofSeconds(40)).retries(1);
        OneJob job = deploy(new OneJob(spec).until(41), 50, spec);
        assertThat(job.until(89).started).containsExactly("41");
        assertThat(job.until(90).started).containsExactly("41", "41 try 2");
    }

    @Test
    void plain_java_does_not_wait_again_and_a_new_beginning_counts_from_the_term() {
        assertThat(deployedAfterARun(every(DELAY.initialDelay(ofSeconds(40)))).started)
                .containsExactly("1", "11");
        for (Schedule anew : List.of(DELAY.anewEachTerm(), Schedule.oncePerTerm())) {
            assertThat(deployedAfterARun(inSpring(anew, ofHours(1))).record().due())
                    .isEqualTo(millis(3652));
        }
    }

    @Test
    void an_endless_delay_leaves_only_manual_runs_even_if_the_clock_goes_back() {
        OneJob job = deployedAfterARun(inSpring(DELAY, ENDLESS)).until(1000);
        job.runNow();
        assertThat(job.succeed().leapTo(-3600).until(100_000).started).containsExactly("1", "1000 by hand");
    }

    @Test
    void a_shortened_delay_takes_effect_and_blames_no_clock() {
        JobSpec shortened = inSpring(DAILY, ofSeconds(40));
        OneJob unused = deploy(new OneJob(inSpring(DAILY, ENDLESS)), 100, shortened);
        OneJob used = deploy(deployedAfterARun(inSpring(DAILY, ENDLESS)), 100, shortened);
        OneJob plain = deploy(new OneJob(every(DAILY.initialDelay(ENDLESS))), 100, every(DAILY));

        assertThat(List.of(unused, used, plain))
                .allSatisfy(job -> assertThat(job.warnings).isEmpty())
                .extracting(job -> job.record().due())
                .containsExactly(millis(142), millis(86_401), millis(86_502));
    }

    @Test
    void a_run_in_the_future_still_blames_the_clocks() {
        OneJob job = new OneJob(inSpring(DELAY, ofSeconds(40))).until(41).succeed();
        assertThat(deploy(job, -3600, job.spec).warnings).hasSize(1);
        assertThat(job.record().due()).isEqualTo(millis(-3560));
    }
}
