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
import dev.highlander.job.Schedule;
import java.time.Duration;
import java.util.List;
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
    void only_a_job_that_has_run_before_waits_at_most_five_minutes() {
        JobSpec spec = inSpring(DELAY, ofHours(1));
        assertThat(deployedAfterARun(spec).record().due()).isEqualTo(millis(350));
        assertThat(deploy(new OneJob(spec), 50, spec).record().due()).isEqualTo(millis(3650));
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
