package dev.highlander;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.request.MoveMessage;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.job.JobSpec;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A job that keeps failing on its node, in virtual time. */
@Tag("slow")
class FailingJobTest {

    private ManualTime time = ManualTime.create();
    private SharedLocks locks = new SharedLocks(time);
    private Schedule schedule = Schedule.cron("* * * * *");
    private final Set<String> broken = ConcurrentHashMap.newKeySet();
    private final List<String> runs = new CopyOnWriteArrayList<>();
    private final List<Instant> ticks = new CopyOnWriteArrayList<>();
    private final AtomicInteger terms = new AtomicInteger();

    private Highlander node(String name) {
        return Highlander.with(locks.open(name)).withoutShutdownHook().listener(change -> {
            if (change.to() == State.RUNNING) {
                terms.incrementAndGet();
            }
        });
    }

    private JobSpec relay(String node) {
        return JobSpec.of("relay", schedule, run -> {
                    ticks.add(run.tick());
                    runs.add(node);
                    if (broken.contains(node)) {
                        throw new IllegalStateException("no connection");
                    }
                })
                .errorHandler((run, failure) -> {});
    }

    private void start(UnaryOperator<Highlander> placed, UnaryOperator<JobSpec> configured, String... names) {
        for (String name : names) {
            Highlander node = placed.apply(node(name));
            node.start(node.jobs("relay", configured.apply(relay(name))));
            time.advance(ofSeconds(1));
        }
    }

    private void start(String... names) {
        start(node -> node, job -> job, names);
    }

    private void assertEachTickRanOnce(Duration period) {
        for (int i = 1; i < ticks.size(); i++) {
            assertThat(ticks.get(i)).isEqualTo(ticks.get(i - 1).plus(period));
        }
    }

    private void assertStaysOnItsBrokenNode() {
        broken.add("a");
        time.advance(ofMinutes(10));
        assertThat(runs).hasSizeGreaterThan(8).containsOnly("a");
        assertThat(terms).hasValue(1);
    }

    @Test
    void a_failing_job_moves_after_three_failures_until_it_finds_a_healthy_node() {
        broken.addAll(List.of("a", "b"));
        start("a", "b", "c");
        time.advance(ofMinutes(10));

        assertThat(String.join("", runs)).isEqualTo("aaabbbcccc");
        assertEachTickRanOnce(ofMinutes(1));
    }

    @Test
    @ResourceLock("the log of singletons")
    void the_stop_of_a_failing_job_names_the_failures_as_the_cause() {
        broken.add("a");
        start("a", "b");

        assertThat(JobLines.in("dev.highlander", Level.INFO, () -> time.advance(ofMinutes(5))))
                .anyMatch(line -> line.contains("stopping, because a job keeps failing"));
    }

    @Test
    void a_failing_job_stays_without_a_living_standby_and_finds_a_later_one() {
        schedule = Schedule.fixedRate(ofSeconds(1));
        start("a", "dead");
        locks.kill("dead");
        assertStaysOnItsBrokenNode();

        start("b");
        time.advance(ofSeconds(15));
        assertThat(runs).endsWith("b");
        assertEachTickRanOnce(ofSeconds(1));
    }

    @Test
    void a_success_ends_the_row() {
        start("a", "b");
        for (int round = 0; round < 3; round++) {
            broken.add("a");
            time.advance(ofMinutes(2));
            broken.clear();
            time.advance(ofMinutes(1));
        }
        assertThat(runs).hasSize(9).containsOnly("a");
    }

    @Test
    void a_failing_job_comes_to_rest_if_it_fails_everywhere() {
        broken.addAll(List.of("a", "b"));
        start("a", "b");
        time.advance(ofHours(10));
        terms.set(0);
        time.advance(ofHours(10));

        assertThat(terms).hasValueBetween(1, 2);
        assertEachTickRanOnce(ofMinutes(1));
    }

    @Test
    void a_failing_job_goes_on_here_while_another_job_of_its_key_runs() {
        time = ManualTime.withThreads();
        locks = new SharedLocks(time);
        Semaphore end = new Semaphore(0);
        JobSpec backup = JobSpec.of("backup", Schedule.fixedDelay(ofHours(24)), run -> end.acquire());
        broken.add("a");
        Highlander a = node("a");
        Highlander b = node("b");
        Singleton holder = a.start(a.jobs("shop", relay("a"), backup));
        b.start(b.jobs("shop", relay("b"), backup));
        time.advance(ofSeconds(2));
        time.runUntil(end::hasQueuedThreads);
        for (int run = 1; run <= 6; run++) {
            int wanted = run;
            time.advance(ofMinutes(1));
            time.runUntil(() -> failedRuns(a) == wanted);
        }
        assertThat(terms).hasValue(1);

        end.release();
        time.runUntil(() -> holder.state() == State.STANDBY);
        time.advance(ofMinutes(1));
        time.runUntil(() -> runs.contains("b"));
        time.close();
    }

    private static long failedRuns(Highlander node) {
        return node.jobs().stream()
                .flatMap(job -> job.history().stream())
                .filter(run -> run.outcome() == Outcome.FAILED)
                .count();
    }

    @Test
    void a_placed_key_stays() {
        start(node -> node.preferredNodes("a"), job -> job, "a", "b");
        assertStaysOnItsBrokenNode();
    }

    @Test
    void a_move_by_hand_keeps_the_key_only_on_its_target() {
        start("a", "b", "c");
        askFormerHolderToLeave(ofSeconds(10), "a");
        assertStaysOnItsBrokenNode();

        broken.add("b");
        locks.cutOff("a");
        time.advance(ofMinutes(5));
        assertThat(String.join("", runs)).endsWith("abbbcc");
    }

    @Test
    void a_step_down_does_not_keep_the_key_on_its_next_holder() {
        broken.add("a");
        start("a", "b");
        askFormerHolderToLeave(ofMinutes(1), "");
        time.advance(ofMinutes(5));

        assertThat(String.join("", runs)).isEqualTo("aaabb");
    }

    private void askFormerHolderToLeave(Duration length, String target) {
        MoveMessage leave = new MoveMessage.Leave("former", Key.of("relay"), length.toNanos(), "anna", target);
        MessageCodec.send(locks.open("operator").messages().orElseThrow(), MoveMessage.write(List.of(leave)));
    }

    @Test
    void a_job_without_late_ticks_stays() {
        start(node -> node, JobSpec::withoutLateTicks, "a", "b");
        assertStaysOnItsBrokenNode();
    }

    @Test
    void a_job_that_begins_anew_in_each_term_stays() {
        schedule = Schedule.fixedRate(ofMinutes(1)).anewEachTerm();
        start("a", "b");
        assertStaysOnItsBrokenNode();
    }

    @Test
    void a_job_without_stored_records_stays() {
        locks.store.storeJobRecords(false);
        start("a", "b");
        assertStaysOnItsBrokenNode();
    }
}
