package dev.highlander;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.testkit.ManualTime;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that can store their records only later, as after a grant, in virtual time. */
@Tag("slow")
class LateRecordsTest {
    private ManualTime time = ManualTime.create();
    private SharedLocks locks = new SharedLocks(time);
    private final List<Instant> ticks = new CopyOnWriteArrayList<>();
    private final AtomicInteger terms = new AtomicInteger();
    private final JobSpec relay = JobSpec.of("relay", Schedule.fixedRate(ofSeconds(1)), run -> ticks.add(run.tick()));

    private Highlander start(String name, JobSpec other) {
        locks.store.storeJobRecords(false);
        Highlander node = Highlander.with(locks.open(name))
                .withoutShutdownHook()
                .listener(change -> {
                    if (change.to() == State.RUNNING) {
                        terms.incrementAndGet();
                    }
                });
        node.start(node.jobs("shop", relay, other));
        time.advance(ofSeconds(30));
        return node;
    }

    @Test
    void a_standby_that_awaits_its_grant_does_not_claim_that_a_tick_has_not_begun() {
        locks.denials.put("b", new Problem("PRIVILEGE", "The role lacks a right.", "Grant it."));
        for (String name : List.of("a", "b")) {
            Highlander node = Highlander.with(locks.open(name)).withoutShutdownHook();
            node.start(node.jobs("shop", relay));
        }

        List<String> warnings = JobLines.in(Level.WARNING, () -> time.advance(ofMinutes(10)));

        assertThat(ticks).hasSizeGreaterThan(590);
        assertThat(warnings)
                .filteredOn(line -> line.contains("overdue"))
                .singleElement()
                .asString()
                .contains("may be overdue", "Grant it.");
    }

    @Test
    void the_term_is_renewed_once_and_no_tick_is_lost_or_added() {
        AtomicInteger backups = new AtomicInteger();
        JobSpec backup = JobSpec.of("backup", Schedule.fixedRate(ofHours(24)), run -> backups.incrementAndGet());
        List<Highlander> nodes = List.of(start("a", backup), start("b", backup));

        locks.store.storeJobRecords(true);
        time.advance(ofMinutes(10));

        assertThat(terms).hasValue(2);
        assertThat(locks.store.jobRecords().readAll()).hasSize(2);
        assertThat(nodes).flatMap(Highlander::jobs).allMatch(job -> job.stored() && !job.overdue());
        assertThat(backups).hasValue(1);
        assertThat(ticks)
                .hasSizeGreaterThan(650)
                .doesNotHaveDuplicates()
                .endsWith(ticks.get(0).plusSeconds(ticks.size() - 1));
    }

    @Test
    void a_successor_asks_for_a_last_record_that_has_not_arrived() {
        AtomicInteger backups = new AtomicInteger();
        JobSpec backup = JobSpec.of("backup", Schedule.fixedRate(ofHours(24)), run -> backups.incrementAndGet());
        Highlander holder = start("a", backup);
        start("b", backup);
        holder.singletons().get(0).listen(change -> holder.singletons().get(0).stepDown(ofHours(1)));
        locks.loses = text -> text.startsWith("job ") && terms.get() < 2;

        locks.store.storeJobRecords(true);
        time.advance(ofMinutes(10));

        assertThat(terms).hasValue(2);
        assertThat(backups).hasValue(1);
    }

    @Test
    void the_renewal_takes_no_due_tick_from_a_job_that_runs_none_late() {
        locks.store.storeJobRecords(false);
        Highlander node = Highlander.with(locks.open("a")).withoutShutdownHook();
        node.schedule(JobSpec.of("bridged", Schedule.fixedRate(ofSeconds(7)), run -> {})
                .withoutLateTicks());
        time.advance(ofSeconds(30));

        locks.store.storeJobRecords(true);
        time.advance(ofMinutes(2));

        assertThat(node.jobs()).allMatch(job -> job.stored() && job.counts().getOrDefault(Outcome.MISSED, 0L) == 0);
    }

    @Test
    void a_key_with_a_job_that_begins_anew_keeps_its_term_and_says_that_it_stores_nothing() {
        JobSpec warmUp = JobSpec.of("warm-up", Schedule.fixedRate(ofHours(24)).anewEachTerm(), run -> {});
        Highlander holder = start("a", warmUp);
        Highlander standby = start("b", warmUp);

        locks.store.storeJobRecords(true);
        time.advance(ofMinutes(10));

        assertThat(terms).hasValue(1);
        assertThat(holder.jobs()).allMatch(job -> !job.stored() && job.problem().isPresent());
        assertThat(standby.jobs()).noneMatch(JobStatus::overdue);
    }

    @Test
    void the_renewal_waits_for_a_run_while_the_other_jobs_go_on() {
        time = ManualTime.withThreads();
        locks = new SharedLocks(time);
        Semaphore end = new Semaphore(0);
        Highlander node = start("a", JobSpec.of("backup", Schedule.fixedDelay(ofHours(24)), run -> end.acquire()));
        advanceUntil(end::hasQueuedThreads);

        locks.store.storeJobRecords(true);
        advanceUntil(() -> node.jobs().get(0).problem().isPresent());
        int before = ticks.size();
        advanceUntil(() -> ticks.size() > before + 60);
        assertThat(terms).hasValue(1);
        assertThat(end.hasQueuedThreads()).isTrue();

        end.release();
        advanceUntil(() -> terms.get() == 2 && node.jobs().stream().allMatch(JobStatus::stored));
    }

    private void advanceUntil(BooleanSupplier condition) {
        await().atMost(ofMinutes(1))
                .pollInSameThread()
                .pollInterval(ofMillis(1))
                .until(() -> {
                    time.advance(ofMillis(500));
                    return condition.getAsBoolean();
                });
    }
}
