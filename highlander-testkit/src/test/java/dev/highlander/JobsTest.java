package dev.highlander;

import static dev.highlander.job.RunRecord.Outcome.FAILED;
import static dev.highlander.job.RunRecord.Outcome.MISSED;
import static dev.highlander.job.RunRecord.Outcome.SKIPPED;
import static dev.highlander.job.RunRecord.Outcome.SUCCEEDED;
import static dev.highlander.job.RunRecord.Outcome.UNKNOWN;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.highlander.internal.job.CommandRun;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord;
import dev.highlander.job.Schedule;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs on several nodes, in virtual time. Their runs take no time; {@link HungJobTest} has those that do. */
class JobsTest {
    private final ManualTime time = ManualTime.create();
    private final Instant midnight = time.instant();
    private final SharedLocks shared = new SharedLocks(time);
    private final List<String> runs = new ArrayList<>();
    private final List<Highlander> nodes = new ArrayList<>();
    private final JobSpec hourly = JobSpec.of("report", Schedule.cron("@hourly"), this::note);

    @AfterEach
    void stopAll() {
        nodes.forEach(this::stop);
        time.close();
    }

    private void note(Run run) {
        runs.add(
                run.term().node() + " " + Duration.between(midnight, run.tick()).toMinutes());
    }

    private Highlander node(String name, JobSpec job) {
        Highlander node = Highlander.with(shared.open(name)).withoutShutdownHook();
        nodes.add(node);
        node.schedule(job);
        time.runUntilIdle();
        return node;
    }

    private void stop(Highlander node) {
        node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.advance(ofSeconds(1));
    }

    private void until(Duration afterMidnight) {
        time.advance(Duration.between(time.instant(), midnight.plus(afterMidnight)));
    }

    private static JobStatus status(Highlander node) {
        return node.jobs().get(0);
    }

    @ParameterizedTest(name = "stored: {0}")
    @ValueSource(booleans = {true, false})
    void each_tick_runs_on_one_node_and_every_node_reports_it(boolean stored) {
        shared.store.storeJobRecords(stored);
        Highlander a = node("a", hourly);
        Highlander b = node("b", hourly);

        until(ofMinutes(121));

        assertThat(runs).containsExactly("a 60", "a 120");
        for (Highlander each : List.of(a, b)) {
            assertThat(status(each).lastSuccess()).contains(midnight.plus(ofHours(2)));
            assertThat(status(each).next()).contains(midnight.plus(ofHours(3)));
            assertThat(status(each).stored()).isEqualTo(stored);
            assertThat(status(each).overdue()).isFalse();
        }
        assertThat(status(a).counts()).isEqualTo(Map.of(SUCCEEDED, 2L));
    }

    @ParameterizedTest(name = "stored: {0}")
    @ValueSource(booleans = {true, false})
    void a_tick_that_is_due_during_a_handover_runs_late(boolean stored) {
        shared.store.storeJobRecords(stored);
        Highlander a = node("a", hourly);
        node("b", hourly);
        until(ofHours(1).minusMillis(8));

        stop(a);

        assertThat(runs).containsExactly("b 60");
    }

    /** Background work that ends only when a test says so. */
    private record Work(CompletableFuture<Exit> ended, List<String> signals) implements Child {
        Work() {
            this(new CompletableFuture<>(), new ArrayList<>());
        }

        @Override
        public void stop(StopReason why, long killBy) {
            signals.add("stop");
        }

        @Override
        public void kill(StopReason why) {
            signals.add("kill");
        }
    }

    private JobSpec leavingOnce(Work work) {
        return JobSpec.of("report", hourly.schedule(), run -> {
            if (runs.isEmpty()) {
                ((CommandRun) run).leaveInBackground(work);
            }
            note(run);
        });
    }

    @ParameterizedTest(name = "stored: {0}")
    @ValueSource(booleans = {true, false})
    void background_work_delays_no_tick_and_is_dead_before_the_key_is_released(boolean stored) {
        shared.store.storeJobRecords(stored);
        Work work = new Work();
        Highlander a = node("a", leavingOnce(work));
        Highlander b = node("b", hourly);
        until(ofMinutes(121));
        assertThat(runs).containsExactly("a 60", "a 120");
        assertThat(work.signals).isEmpty();

        stop(a);
        assertThat(work.signals).containsExactly("stop");
        time.advance(ofSeconds(29)); // to the end of the grace
        assertThat(work.signals).endsWith("kill");
        time.advance(Duration.ofMillis(200));
        assertThat(b.singletons()).noneMatch(Singleton::isRunning);

        work.ended.complete(Exit.stopped());
        until(ofMinutes(123));
        assertThat(b.singletons()).allMatch(Singleton::isRunning);
        assertThat(status(b).history())
                .extracting(RunRecord::outcome, RunRecord::detail)
                .containsExactly(tuple(SUCCEEDED, ""), tuple(SUCCEEDED, "background work was killed"));
    }

    @Test
    void the_next_holder_records_that_background_work_died_with_its_node() {
        shared.store.storeJobRecords(true);
        Work work = new Work();
        node("a", leavingOnce(work));
        Highlander b = node("b", hourly);
        until(ofMinutes(61));
        assertThat(status(b).history()).extracting(RunRecord::detail).containsExactly("background work goes on");

        shared.kill("a");
        until(ofMinutes(62));

        assertThat(status(b).history()).extracting(RunRecord::detail).containsExactly("background work was killed");
        work.ended.complete(Exit.stopped());
    }

    @Test
    void a_tick_without_proof_is_unknown() {
        shared.store.storeJobRecords(false);
        Highlander a = node("a", hourly);
        Highlander b = node("b", hourly);
        until(ofHours(1).minusSeconds(2));

        shared.kill("a");
        stop(a);
        until(ofMinutes(61));

        assertThat(runs).isEmpty();
        assertThat(status(b).history()).extracting(RunRecord::outcome).containsExactly(UNKNOWN);
    }

    @ParameterizedTest(name = "stored: {0}")
    @ValueSource(booleans = {true, false})
    void a_daily_rate_goes_on_through_a_deployment(boolean stored) {
        shared.store.storeJobRecords(stored);
        JobSpec daily = JobSpec.of("mail", Schedule.fixedRate(ofDays(1)), this::note);
        Highlander old = node("old", daily);
        until(ofHours(5));
        node("new", daily);
        time.advance(ofSeconds(1));

        stop(old);
        until(ofHours(25));

        assertThat(runs).containsExactly("old 0", "new 1440");
    }

    @Test
    void the_deployment_that_turns_the_store_on_repeats_no_run_and_keeps_the_history() {
        shared.store.storeJobRecords(false);
        JobSpec daily = JobSpec.of("mail", Schedule.fixedRate(ofDays(1)), this::note);
        Highlander old = node("old", daily);
        until(ofHours(5));
        shared.store.storeJobRecords(true);
        Highlander next = node("new", daily);

        stop(old);
        until(ofHours(25));

        assertThat(runs).containsExactly("old 0", "new 1440");
        assertThat(status(next).stored()).isTrue();
        assertThat(status(next).history()).hasSize(2);
    }

    @Test
    void a_rate_can_begin_anew_in_each_term() {
        JobSpec daily = JobSpec.of("mail", Schedule.fixedRate(ofDays(1)).anewEachTerm(), this::note);
        Highlander old = node("old", daily);
        node("new", daily);
        until(ofHours(5));

        stop(old);

        assertThat(runs).containsExactly("old 0", "new 300");
    }

    @Test
    void a_tick_may_be_ten_minutes_late_by_default() {
        stop(node("a", hourly));
        until(ofMinutes(70));

        node("b", hourly);

        assertThat(runs).containsExactly("b 60");
    }

    @ParameterizedTest(name = "stored: {0}")
    @ValueSource(booleans = {true, false})
    void a_tick_waits_for_an_interrupted_hold_if_the_next_term_could_run_it(boolean stored) {
        shared.store.storeJobRecords(stored);
        node("a", hourly);
        until(ofMinutes(59));
        shared.isInterrupted = true;
        until(ofMinutes(61));
        assertThat(runs).hasSize(stored ? 0 : 1);

        shared.isInterrupted = false;
        time.advance(ofSeconds(1));

        assertThat(runs).containsExactly("a 60");
    }

    @Test
    void ticks_of_a_long_outage_are_missed_and_only_the_latest_is_caught_up() {
        stop(node("a", hourly));
        until(ofMinutes(191));
        Highlander b = node("b", hourly);
        assertThat(runs).isEmpty();
        stop(b);
        until(ofMinutes(330));

        Highlander c = node("c", hourly.catchUp(ofHours(1)));

        assertThat(runs).containsExactly("c 300");
        assertThat(status(c).history())
                .extracting(RunRecord::outcome, RunRecord::ticks)
                .containsExactly(tuple(SUCCEEDED, 1L), tuple(MISSED, 1L), tuple(MISSED, 3L));
    }

    @Test
    void a_changed_schedule_has_missed_nothing_if_no_tick_was_owed() {
        stop(node("a", hourly));
        until(ofMinutes(50));

        Highlander b = node(
                "b",
                JobSpec.of("report", Schedule.cron("5 * * * *"), this::note).catchUp(ofDays(1)));

        assertThat(runs).isEmpty();
        assertThat(status(b).history()).isEmpty();
    }

    @Test
    void a_pause_skips_ticks_and_is_not_overdue() {
        shared.store.storeJobRecords(false);
        Highlander a = node("a", hourly.catchUp(ofDays(1)));
        time.advance(ofSeconds(5));
        a.locks().messages().orElseThrow().send(RequestText.of("standstill key report 5000 passing anna"));
        until(ofMinutes(130));
        assertThat(status(a).overdue()).isFalse();

        a.locks().messages().orElseThrow().send(RequestText.of("go key report 6000 anna"));
        until(ofMinutes(140));

        assertThat(runs).isEmpty();
        assertThat(status(a).history())
                .extracting(RunRecord::outcome, RunRecord::ticks)
                .containsExactly(tuple(SKIPPED, 2L));
    }

    @Test
    void a_job_that_cannot_go_on_after_a_pause_is_late_from_the_resume() {
        Highlander a = node("a", hourly);
        time.advance(ofSeconds(5));
        a.locks().messages().orElseThrow().send(RequestText.of("standstill key report 5000 passing anna"));
        until(ofMinutes(130));
        assertThat(status(a).unsuccessfulSince()).isEmpty();

        shared.store.storeJobRecords(false);
        Instant resumed = time.instant();
        a.locks().messages().orElseThrow().send(RequestText.of("go key report 6000 anna"));
        until(ofMinutes(140));

        assertThat(status(a).unsuccessfulSince().orElseThrow()).isBetween(resumed, resumed.plusSeconds(5));
        assertThat(status(a).overdue()).isTrue();
    }

    @Test
    void a_failed_run_is_retried_with_its_tick() {
        List<Throwable> errors = new ArrayList<>();
        JobSpec failing = JobSpec.of("report", Schedule.cron("@hourly"), run -> {
            note(run);
            throw new IllegalStateException("password=secret");
        });
        Highlander a = node("a", failing.retries(2).errorHandler((run, error) -> errors.add(error)));

        until(ofMinutes(70));

        assertThat(runs).containsExactly("a 60", "a 60", "a 60");
        assertThat(errors).hasSize(3);
        assertThat(status(a).unsuccessfulSince()).contains(midnight.plus(ofHours(1)));
        assertThat(status(a).history())
                .extracting(RunRecord::outcome, RunRecord::attempt, RunRecord::detail)
                .containsExactly(
                        tuple(FAILED, 3, "java.lang.IllegalStateException"),
                        tuple(FAILED, 2, "java.lang.IllegalStateException"),
                        tuple(FAILED, 1, "java.lang.IllegalStateException"));
    }

    @Test
    void no_tick_begins_without_its_record_and_the_status_says_why() {
        Highlander a = node("a", hourly);
        until(ofMinutes(59));

        shared.store.cutOff();
        until(ofHours(1).plusSeconds(10));
        assertThat(runs).isEmpty();
        assertThat(status(a).problem()).isPresent();

        shared.store.reconnect();
        time.advance(ofSeconds(1));
        assertThat(runs).containsExactly("a 60");
        assertThat(status(a).problem()).isEmpty();
    }

    @Test
    void a_node_that_has_stored_records_never_does_without_them() {
        Highlander a = node("a", hourly);
        Highlander b = node("b", hourly);
        until(ofMinutes(1));
        shared.store.storeJobRecords(false);
        stop(a);

        until(ofHours(1).plusSeconds(10));
        assertThat(runs).isEmpty();
        assertThat(status(b).problem()).isPresent();

        shared.store.storeJobRecords(true);
        time.advance(ofSeconds(1));
        assertThat(runs).containsExactly("b 60");
    }

    @Test
    void a_run_that_ends_while_the_store_is_away_is_recorded_when_it_is_back() {
        node("a", JobSpec.of("report", Schedule.cron("@hourly"), run -> shared.store.cutOff()));
        Highlander standby = node("b", hourly);
        until(ofMinutes(62));
        assertThat(status(standby).lastSuccess()).isEmpty();

        shared.store.reconnect();
        until(ofMinutes(63));
        assertThat(status(standby).lastSuccess()).contains(midnight.plus(ofHours(1)));
    }

    @Test
    void a_new_job_warns_of_the_record_of_a_job_that_has_left_its_key() {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("dev.highlander.job");
        log.setFilter(line -> lines.add(String.valueOf(line.getMessage())));
        try {
            for (String name : List.of("before", "after", "after")) {
                Highlander node =
                        Highlander.with(shared.open("node" + nodes.size())).withoutShutdownHook();
                nodes.add(node);
                node.start(node.jobs("digest", hourly, JobSpec.of(name, Schedule.cron("@daily"), this::note)));
                time.advance(ofSeconds(5));
                stop(node);
            }
        } finally {
            log.setFilter(null);
        }
        assertThat(lines)
                .filteredOn(line -> line.contains("forget digest"))
                .singleElement()
                .asString()
                .endsWith("--job before");
    }

    @Test
    void a_standby_reports_a_job_that_the_holder_does_not_have() {
        node("a", JobSpec.of("report", Schedule.cron("@hourly"), this::note));
        Highlander b = Highlander.with(shared.open("b")).withoutShutdownHook();
        nodes.add(b);
        b.start(b.jobs("report", hourly, JobSpec.of("second", Schedule.cron("@hourly"), this::note)));

        until(ofMinutes(62));

        assertThat(b.jobs())
                .extracting(JobStatus::name, JobStatus::overdue)
                .containsExactly(tuple("report", false), tuple("second", true));
    }

    @Test
    void the_history_is_bounded() {
        Highlander a = node("a", JobSpec.of("poll", Schedule.fixedDelay(ofSeconds(1)), this::note));

        time.advance(ofMinutes(1));

        assertThat(runs).hasSize(61);
        assertThat(status(a).history()).hasSize(20);
    }

    @Test
    void two_jobs_of_one_key_need_two_names() {
        Highlander a = node("a", hourly);

        assertThatThrownBy(() -> a.start(a.jobs("both", hourly, hourly))).hasMessageContaining("called report");
    }

    @Test
    void a_grace_without_a_limit_allows_the_same_lateness_as_the_default() {
        stop(node("a", hourly));
        Highlander b = Highlander.with(shared.open("b")).withoutShutdownHook();
        nodes.add(b);
        Duration takeover = b.locks().guarantee().bounds().takeover().values().stream()
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
        until(ofHours(1).plus(takeover).plusSeconds(20));

        b.start(b.jobs("report", hourly.catchUp(Duration.ZERO)).shutdown(Shutdown.forEver()));
        time.advance(ofSeconds(5));

        assertThat(runs).containsExactly("b 60");
    }
}
