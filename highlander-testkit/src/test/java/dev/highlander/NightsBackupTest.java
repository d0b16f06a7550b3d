package dev.highlander;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.Notice;
import dev.highlander.internal.job.record.Suspicion;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobTask;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The ways in which a backup fails to happen, and what its agent is told. The backup is due every two hours of virtual time. */
@Tag("slow")
class NightsBackupTest {
    private static final Key KEY = Key.of("backup");

    private final ManualTime time = ManualTime.withThreads();
    private final FakeLocks locks = FakeLocks.withoutLease(time);
    private final Highlander highlander = Highlander.with(locks).withoutShutdownHook();
    private final Semaphore fails = new Semaphore(0);
    private final List<String> told = new CopyOnWriteArrayList<>();

    private final class Backup implements JobTask, Notice.Listener {
        @Override
        public void run(Run run) throws InterruptedException {
            fails.acquire();
            throw new IllegalStateException("The dump broke off.");
        }

        @Override
        public void noticed(Notice notice) {
            if (notice.isFailure() || notice.entry().outcome() == Outcome.UNKNOWN) {
                told.add(notice.entry().outcome() + (notice.isGivenUp() ? " given up" : ""));
            }
        }

        @Override
        public void suspected(Suspicion suspicion) {
            told.add(suspicion.kind().name());
        }
    }

    @AfterEach
    void stopAll() {
        locks.reconnect();
        fails.release(100);
        highlander.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        passUntil(() -> highlander.jobs().isEmpty());
        time.close();
    }

    private void passUntil(BooleanSupplier isDone) {
        time.runUntil(() -> {
            time.advance(ofSeconds(1));
            return isDone.getAsBoolean();
        });
    }

    private void standBy(UnaryOperator<JobSpec> settings) {
        var _ = highlander.start(highlander.jobs(
                "backup", settings.apply(JobSpec.of("backup", Schedule.cron("0 */2 * * *"), new Backup()))));
        time.runUntil(() -> locks.waiting(KEY) == 1);
    }

    private void hold(UnaryOperator<JobSpec> settings) {
        standBy(settings);
        locks.grant(KEY);
        time.runUntil(() -> locks.jobRecords().readAll().size() == 1);
    }

    private void run(UnaryOperator<JobSpec> settings) {
        hold(settings);
        time.advance(ofHours(2));
        time.runUntil(fails::hasQueuedThreads);
    }

    private void loseKey() {
        locks.lose(KEY, Loss.DISCONNECTED);
        time.runUntil(() -> locks.waiting(KEY) == 1);
    }

    private void failInAnOutage() {
        locks.cutOff();
        fails.release();
        time.runUntil(() -> highlander.jobs().get(0).running().isEmpty());
    }

    private List<String> toldAfter(Duration wait) {
        time.advance(wait);
        return told;
    }

    @Test
    void a_hung_run_is_reported_again_with_each_tick_that_it_costs_and_only_the_first_counts_as_missed() {
        run(job -> job);

        assertThat(toldAfter(ofMinutes(59))).isEmpty();
        assertThat(toldAfter(ofMinutes(2))).containsExactly("HANGS");
        assertThat(toldAfter(ofHours(2))).containsExactly("HANGS", "HANGS", "MISSED given up");
        assertThat(toldAfter(ofHours(2))).containsExactly("HANGS", "HANGS", "MISSED given up", "HANGS");
    }

    @Test
    void a_run_within_its_time_limit_does_not_hang() {
        run(job -> job.timeLimit(ofHours(5)));

        assertThat(toldAfter(ofHours(4))).isEmpty();
    }

    @Test
    void an_outage_is_reported_when_a_tick_is_due_and_the_missed_ticks_after_its_end() {
        hold(job -> job);
        locks.cutOff();
        loseKey();

        assertThat(toldAfter(ofMinutes(119))).isEmpty();
        assertThat(toldAfter(ofMinutes(2))).containsExactly("OUTAGE");
        assertThat(toldAfter(ofMinutes(140))).containsExactly("OUTAGE");

        locks.reconnect();
        locks.grant(KEY);
        time.runUntil(() -> told.contains("MISSED given up"));
    }

    @Test
    void a_holder_that_can_not_record_a_tick_reports_that_after_five_minutes_and_never_as_a_hung_run() {
        hold(job -> job);
        time.advance(ofMinutes(119));
        locks.cutOff();

        assertThat(toldAfter(ofMinutes(4))).isEmpty();
        assertThat(toldAfter(ofMinutes(2))).containsExactly("OUTAGE");
        assertThat(toldAfter(ofMinutes(90))).containsExactly("OUTAGE");
    }

    @Test
    void a_standby_leaves_the_report_to_the_last_holder() {
        standBy(job -> job);
        locks.cutOff();

        assertThat(toldAfter(ofHours(3))).isEmpty();
    }

    @Test
    void a_tick_that_no_node_takes_is_reported_after_ten_minutes() {
        hold(job -> job);
        loseKey();

        assertThat(toldAfter(ofMinutes(129))).isEmpty();
        assertThat(toldAfter(ofMinutes(2))).containsExactly("OVERDUE");
        assertThat(toldAfter(ofMinutes(140))).containsExactly("OVERDUE");

        locks.grant(KEY);
        time.runUntil(() -> told.contains("MISSED given up"));
    }

    @Test
    void a_failure_in_an_outage_is_reported_within_a_lease_and_not_again_with_its_record() {
        run(job -> job);
        failInAnOutage();
        assertThat(toldAfter(ofSeconds(10))).containsExactly("FAILED given up");

        locks.reconnect();
        passUntil(() -> locks.jobRecords().readAll().toString().contains("failed")
                && highlander.jobs().get(0).problem().isEmpty());
        assertThat(told).hasSize(1);
    }

    @Test
    void a_failure_in_an_outage_is_not_given_up_while_a_try_is_left() {
        run(job -> job.retries(1, ofSeconds(1)));
        failInAnOutage();

        assertThat(toldAfter(ofSeconds(10))).containsExactly("FAILED");
    }

    @Test
    void a_run_that_an_outage_stops_is_reported_at_once() {
        run(job -> job);
        locks.cutOff();
        locks.lose(KEY, Loss.DISCONNECTED);

        time.runUntil(() -> told.contains("LOST given up"));
    }

    @Test
    void a_paused_job_reports_nothing_even_in_an_outage() {
        hold(job -> job);
        locks.messages().orElseThrow().send(RequestText.of("standstill key backup 5000 passing anna"));
        passUntil(locks.holds().get(0)::isReleased);
        locks.cutOff();

        assertThat(toldAfter(ofHours(3))).isEmpty();
    }

    @Test
    void a_restarted_machine_that_has_run_the_job_last_reports_a_tick_that_no_node_takes() {
        run(job -> job);
        fails.release();
        time.runUntil(() -> locks.jobRecords().readAll().toString().contains("failed"));
        restart();
        var before = locks.jobRecords().readAll();
        locks.grant(KEY); // this term runs nothing
        time.runUntil(() -> !locks.jobRecords().readAll().equals(before));
        restart();
        told.clear();

        assertThat(toldAfter(ofHours(3))).containsExactly("OVERDUE");
    }

    private void restart() {
        highlander.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.runUntil(() -> highlander.jobs().isEmpty());
        standBy(job -> job);
        time.runUntil(() -> !highlander.jobs().get(0).history().isEmpty());
    }

    @Test
    void a_tick_that_is_unknown_because_its_record_is_lost_is_reported() {
        hold(job -> job);
        loseKey();
        time.advance(ofMinutes(121));
        locks.jobRecords().readAll().forEach((id, text) -> locks.jobRecords().replace(id, text, ""));

        locks.grant(KEY);

        time.runUntil(() -> told.contains("UNKNOWN"));
    }
}
