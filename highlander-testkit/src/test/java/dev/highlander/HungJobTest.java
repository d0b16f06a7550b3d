package dev.highlander;

import static dev.highlander.job.RunRecord.Outcome.LOST;
import static dev.highlander.job.RunRecord.Outcome.SKIPPED;
import static dev.highlander.job.RunRecord.Outcome.SUCCEEDED;
import static dev.highlander.job.RunRecord.Outcome.TIMED_OUT;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.thread.ConnectionHook;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs that take their time, on real threads and in virtual time. */
class HungJobTest {
    private static final Schedule EACH_MINUTE = Schedule.cron("* * * * *");

    private final ManualTime time = ManualTime.withThreads();
    private final FakeLocks locks = FakeLocks.withoutLease(time).automatic();
    private final Highlander highlander = Highlander.with(locks).withoutShutdownHook();
    private final Semaphore answer = new Semaphore(0);
    private final AtomicInteger begun = new AtomicInteger();

    private final List<String> steps = new CopyOnWriteArrayList<>();

    @AfterEach
    void stopAll() {
        answer.release(100);
        highlander.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.runUntil(() -> highlander.jobs().isEmpty());
        time.close();
    }

    private void hang(Run run) {
        begun.incrementAndGet();
        answer.acquireUninterruptibly();
    }

    private Singleton startAndReachFirstTick(JobSpec first, JobSpec... more) {
        Singleton singleton = highlander.start(highlander.jobs("shop", first, more));
        time.runUntil(singleton::isRunning);
        time.runUntil(() -> locks.jobRecords().readAll().size() == more.length + 1);
        time.advance(ofMinutes(1));
        time.runUntil(() -> begun.get() == 1);
        return singleton;
    }

    private JobStatus status(String name) {
        return highlander.jobs().stream()
                .filter(job -> job.name().equals(name))
                .findAny()
                .orElseThrow();
    }

    private void awaitHistory(String name, Outcome... newestFirst) {
        time.runUntil(() ->
                status(name).history().stream().map(RunRecord::outcome).toList().equals(List.of(newestFirst)));
    }

    @Test
    void a_hung_run_is_overdue_and_harms_no_other_job() {
        startAndReachFirstTick(
                JobSpec.of("prices", EACH_MINUTE, this::hang), JobSpec.of("invoices", EACH_MINUTE, run -> {}));
        awaitHistory("invoices", SUCCEEDED);

        time.advance(ofMinutes(1));

        awaitHistory("invoices", SUCCEEDED, SUCCEEDED);
        awaitHistory("prices", SKIPPED, Outcome.RUNNING);
        assertThat(status("prices").overdue()).isTrue();
        assertThat(status("invoices").overdue()).isFalse();
    }

    @Test
    void a_run_that_has_timed_out_keeps_its_key_and_nothing_begins_before_its_end() {
        Singleton shop = startAndReachFirstTick(JobSpec.of("prices", EACH_MINUTE, this::hang)
                .timeLimit(ofSeconds(10))
                .retries(1));

        time.advance(ofSeconds(90));
        awaitHistory("prices", SKIPPED, TIMED_OUT);
        assertThat(begun).hasValue(1);
        assertThat(shop.isRunning()).isTrue();

        answer.release();
        time.runUntil(() -> status("prices").running().isEmpty());
        time.advance(ofSeconds(10));
        time.runUntil(() -> begun.get() == 2);
    }

    @Test
    void jobs_of_a_group_take_turns() {
        startAndReachFirstTick(
                JobSpec.of("first", EACH_MINUTE, this::hang).group("one"),
                JobSpec.of("second", EACH_MINUTE, this::hang).group("one"));
        time.advance(ofSeconds(50));
        assertThat(status("second").history()).isEmpty();

        answer.release(2);

        awaitHistory("second", SUCCEEDED);
    }

    @Test
    void an_orderly_stop_lets_the_run_finish_and_records_it() {
        Singleton shop = startAndReachFirstTick(JobSpec.of("prices", EACH_MINUTE, this::hang));

        shop.stepDown(ofMinutes(10));
        time.advance(ofSeconds(20));
        assertThat(shop.state()).isEqualTo(State.STOPPING);
        answer.release();

        time.runUntil(() -> shop.state() == State.STANDBY);
        assertThat(locks.jobRecords().readAll().values())
                .singleElement()
                .asString()
                .contains(" succeeded ");
    }

    @Test
    void a_lost_key_interrupts_the_run_at_once() {
        Singleton shop = startAndReachFirstTick(JobSpec.of("prices", EACH_MINUTE, run -> {
            begun.incrementAndGet();
            new CountDownLatch(1).await();
        }));

        locks.lose(Key.of("shop"), Loss.DISCONNECTED);

        awaitHistory("prices", LOST);
        time.runUntil(shop::isRunning);
        assertThat(begun).hasValue(1);
    }

    /** Returns as if it had done its work. */
    private void noteTheStop(Run run) {
        Term term = run.term();
        term.onStop((ConnectionHook<StopReason>) why -> steps.add(term.isKilled() ? "cancel" : "look"));
        term.onStop(why -> steps.add("hook"));
        begun.incrementAndGet();
        try {
            answer.acquire();
        } catch (InterruptedException e) {
            steps.add("interrupt");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"limit", "grace", "loss"})
    void each_stop_of_a_run_calls_its_hooks_then_cancels_its_statements_then_interrupts(String cause) {
        Singleton shop = startAndReachFirstTick(
                JobSpec.of("prices", EACH_MINUTE, this::noteTheStop).timeLimit(ofSeconds(50)));

        switch (cause) {
            case "limit" -> time.advance(ofSeconds(50));
            case "loss" -> locks.lose(Key.of("shop"), Loss.DISCONNECTED);
            default -> {
                shop.stepDown(ofMinutes(10));
                time.advance(ofSeconds(29));
                assertThat(steps).isEmpty();
                time.advance(ofSeconds(1));
            }
        }

        time.runUntil(() -> steps.size() == 3);
        assertThat(steps).containsExactly("hook", "cancel", "interrupt");
        awaitHistory("prices", cause.equals("limit") ? TIMED_OUT : LOST);
    }

    @Test
    void a_hook_that_outlasts_its_run_stays_with_the_term_until_it_is_closed() {
        List<Subscription> hooks = new CopyOnWriteArrayList<>();
        Singleton shop = startAndReachFirstTick(JobSpec.of("prices", EACH_MINUTE, run -> {
            hooks.add(run.term().onStop(why -> steps.add("closed")));
            hooks.add(run.term().onStop(why -> steps.add("kept")));
            begun.incrementAndGet();
        }));
        awaitHistory("prices", SUCCEEDED);
        hooks.get(0).close();

        shop.stepDown(ofMinutes(10));

        time.runUntil(() -> shop.state() == State.STANDBY);
        assertThat(steps).containsExactly("kept");
    }

    @Test
    void a_grace_without_a_limit_begins_with_the_hooks_and_their_run_is_no_success() {
        JobSpec job = JobSpec.of("prices", Schedule.oncePerTerm(), run -> {
            run.term().onStop(why -> answer.release());
            hang(run);
        });
        Singleton shop = highlander.start(highlander.jobs("shop", job).shutdown(Shutdown.forEver()));
        time.runUntil(() -> begun.get() == 1);

        shop.stepDown(ofMinutes(10));

        awaitHistory("prices", LOST);
    }

    @Test
    void a_hook_that_blocks_does_not_prevent_the_interrupt() {
        startAndReachFirstTick(JobSpec.of("prices", EACH_MINUTE, run -> {
                    run.term().onStop(why -> answer.acquireUninterruptibly());
                    noteTheStop(run);
                })
                .timeLimit(ofSeconds(10)));

        time.advance(ofSeconds(15));

        time.runUntil(() -> steps.containsAll(List.of("hook", "cancel", "interrupt")));
    }

    @Test
    void a_run_that_an_outage_has_stopped_names_that_cause() {
        startAndReachFirstTick(JobSpec.of("prices", EACH_MINUTE, run -> {
            begun.incrementAndGet();
            answer.acquire();
        }));

        locks.cutOff();
        locks.holds().get(0).lose(Loss.DISCONNECTED);

        awaitHistory("prices", Outcome.LOST);
        assertThat(status("prices").history().get(0).detail()).contains("outage of the lock service");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limit", "stop"})
    void the_term_of_a_stopped_run_ends_three_seconds_after_its_interrupt(String cause) {
        List<Term> terms = new CopyOnWriteArrayList<>();
        Singleton shop = startAndReachFirstTick(JobSpec.of("prices", EACH_MINUTE, run -> {
                    terms.add(run.term());
                    hang(run);
                })
                .timeLimit(ofSeconds(2)));
        Term stopped = terms.get(0);
        if (cause.equals("limit")) {
            time.advance(ofSeconds(2));
        } else { // the time limit follows, and must not give the run more time
            OpenJob job = ((OpenSingleton) shop).view().jobs().get(0);
            job.stopRun(job.presentRun().orElseThrow(), "anna", decision -> {});
        }
        time.runUntil(stopped::isKilled);

        time.advance(ofSeconds(3).minusMillis(1));
        stopped.ensureHeld();
        time.advance(Duration.ofMillis(1));
        assertThatExceptionOfType(NotHeldException.class).isThrownBy(stopped::ensureHeld);
        assertThat(stopped.isHeld()).isFalse();
        assertThat(stopped.remaining()).isZero();
        assertThat(shop.term().orElseThrow().isHeld()).isTrue();

        answer.release();
        time.runUntil(() -> status("prices").running().isEmpty());
        time.advance(Duration.between(time.instant(), status("prices").next().orElseThrow()));
        time.runUntil(() -> begun.get() == 2);
        assertThat(terms.get(1).isHeld()).isTrue();
    }

    @Test
    void a_run_has_its_three_seconds_to_clean_up_after_the_grace_of_a_shutdown_too() {
        List<Term> terms = new CopyOnWriteArrayList<>();
        Singleton shop = startAndReachFirstTick(JobSpec.of("prices", EACH_MINUTE, run -> {
            terms.add(run.term());
            hang(run);
        }));
        ((OpenSingleton) shop).beginToClose();
        time.runUntil(() -> shop.state() == State.STOPPING);
        time.advance(ofSeconds(30));
        time.runUntil(terms.get(0)::isKilled);

        time.advance(ofSeconds(3));
        assertThat(shop.state()).isEqualTo(State.STOPPING);
        time.advance(ofSeconds(1));
        assertThat(shop.state()).isEqualTo(State.STUCK);
    }

    @Test
    void a_stop_does_not_reach_into_the_next_run_through_a_term_that_the_task_has_kept() {
        List<Term> terms = new CopyOnWriteArrayList<>();
        startAndReachFirstTick(JobSpec.of("prices", EACH_MINUTE, run -> {
                    terms.add(run.term());
                    noteTheStop(run);
                })
                .timeLimit(ofSeconds(59)));
        time.advance(ofSeconds(59));
        time.runUntil(() -> status("prices").running().isEmpty());
        time.advance(ofSeconds(1));
        time.runUntil(() -> begun.get() == 2);

        time.advance(ofSeconds(5));

        assertThat(terms).allMatch(Term::isHeld);
    }
}
