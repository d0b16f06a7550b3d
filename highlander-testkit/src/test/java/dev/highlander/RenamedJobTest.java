package dev.highlander;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Deployments that rename the job of a key, on a single node and in virtual time. */
class RenamedJobTest {
    private static final Key KEY = Key.of("digest");
    private static final Schedule DAILY = Schedule.fixedRate(ofDays(1));

    private final ManualTime time = ManualTime.create();
    private final Instant midnight = time.instant();
    private final SharedLocks shared = new SharedLocks(time);
    private final JobRecords store = shared.store.jobRecords();
    private final List<Singleton> deployed = new ArrayList<>();

    /** The job of each run, and the hour of its tick. */
    private final List<String> runs = new ArrayList<>();

    @AfterEach
    void stopAll() {
        stop();
        time.close();
    }

    private JobSpec job(String name, Schedule schedule) {
        return JobSpec.of(
                name,
                schedule,
                run -> runs.add(
                        name + " " + Duration.between(midnight, run.tick()).toHours()));
    }

    private void stop() {
        deployed.forEach(each -> ((OpenSingleton) each).beginToClose());
        time.advance(ofSeconds(1));
    }

    private void deploy(JobSpec first, JobSpec... more) {
        stop();
        Highlander node =
                Highlander.with(shared.open("node-" + deployed.size())).withoutShutdownHook();
        deployed.add(node.start(node.jobs(KEY.toString(), first, more)));
        time.advance(ofMinutes(1));
    }

    private void forget(String job) {
        String id = JobRecord.idOf(KEY, job);
        assertThat(store.replace(id, store.readAll().getOrDefault(id, ""), "")).isTrue();
    }

    @Test
    void no_rename_and_no_rollback_repeats_a_tick() {
        List<String> names = List.of("run", "send", "run", "send", "mail", "send", "mail", "run");

        for (String name : names) {
            deploy(job(name, DAILY));
            time.advance(ofDays(1));
        }

        assertThat(runs)
                .containsExactly(
                        "run 0",
                        "run 24",
                        "send 48",
                        "run 72",
                        "send 96",
                        "mail 120",
                        "send 144",
                        "mail 168",
                        "run 192");
    }

    @Test
    void a_tick_that_is_due_during_the_deployment_runs_late() {
        Schedule hourly = Schedule.cron("@hourly");
        deploy(job("run", hourly));
        time.advance(ofMinutes(58));
        stop();
        time.advance(ofMinutes(2));

        deploy(job("send", hourly));

        assertThat(runs).containsExactly("send 1");
    }

    @Test
    void a_renamed_job_inherits_no_retry_but_keeps_its_own() {
        deploy(failing("run"));
        deploy(failing("send"));
        time.advance(ofDays(1));
        deploy(failing("send"));
        time.advance(ofHours(2));

        assertThat(runs).containsExactly("run 1", "send 1", "send 2");
    }

    private JobSpec failing(String name) {
        return JobSpec.of(name, DAILY, run -> {
                    runs.add(name + " " + run.attempt());
                    throw new IllegalStateException("no mail server");
                })
                .errorHandler((run, failure) -> {})
                .retries(1, ofHours(1));
    }

    @Test
    void a_forgotten_record_does_not_return() {
        deploy(job("run", DAILY));
        deploy(job("send", DAILY));

        forget("run");
        time.advance(ofDays(1));
        deploy(job("send", DAILY));

        assertThat(runs).containsExactly("run 0", "send 24");
        assertThat(JobRecord.allIn(store.readAll())).extracting(JobRecord::name).containsExactly("send");
    }

    @Test
    void a_job_with_another_schedule_is_new() {
        deploy(job("run", DAILY));
        deploy(job("send", Schedule.fixedRate(ofDays(2))));

        assertThat(runs).containsExactly("run 0", "send 0");
    }

    @Test
    void a_job_is_new_unless_both_were_alone() {
        deploy(job("a", DAILY));
        deploy(job("b", DAILY), job("c", DAILY));
        deploy(job("d", DAILY));

        assertThat(runs).containsExactlyInAnyOrder("a 0", "b 0", "c 0", "d 0");
    }

    @Test
    void a_job_that_takes_the_old_name_keeps_its_record_to_itself() {
        deploy(job("run", DAILY));
        deploy(job("send", DAILY));
        deploy(job("send", DAILY), job("run", DAILY));

        time.advance(ofDays(1));

        assertThat(runs).containsExactlyInAnyOrder("run 0", "run 24", "send 24");
    }
}
