package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.placement.Mobility;
import dev.highlander.internal.placement.Placement;
import dev.highlander.internal.request.StandstillMessage;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.internal.singleton.hints.AgentJobRecipe;
import dev.highlander.internal.singleton.hints.SameMachineGroup;
import dev.highlander.job.JobSpec;
import dev.highlander.job.RunRecord;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Bounds;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Messages;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Agents whose jobs share a machine, in virtual time. */
@Tag("slow")
class SameMachineTest {
    private static final Key NAME = Key.of("crontab");
    private static final Schedule SELDOM = Schedule.cron("0 0 29 2 *");

    private final ManualTime time = ManualTime.create();
    private final SharedLocks locks = new SharedLocks(time);
    private final Messages operator = locks.open("operator").messages().orElseThrow();

    /** The node of each run of {@link Agent#orders}. */
    private final List<String> orders = new ArrayList<>();

    private final class Agent {
        final SameMachineGroup machine = new SameMachineGroup(NAME);
        final Highlander node;
        final Singleton shared;
        final List<Singleton> jobs;

        Agent(String name) {
            this(locks.open(name), Placement.ANYWHERE);
        }

        Agent(Locks own, Placement where) {
            node = Highlander.with(own).withoutShutdownHook();
            jobs = Stream.of("dump", "upload").map(name -> job(name, SELDOM)).toList();
            machine.place(where);
            shared = node.start(NAME, AgentJobRecipe.sharedKey(machine, "jobs.yaml", Mobility.OPENS));
            pass(20);
        }

        Singleton job(String name, Schedule schedule) {
            return add(node.jobs(name, JobSpec.of(name, schedule, run -> {})).shutdown(Shutdown.kill()));
        }

        Agent orders() {
            Schedule often = Schedule.fixedRate(Duration.ofSeconds(2));
            add(node.jobs(
                            "orders",
                            JobSpec.of(
                                    "orders",
                                    often,
                                    run -> orders.add(run.term().node())))
                    .shutdown(Shutdown.forEver()));
            return this;
        }

        /** Runs {@code steps} as the task of a job, so that its run is open while they turn the clock. */
        void duringBackup(Runnable steps) {
            FutureTask<?> once = new FutureTask<>(steps, null);
            add(node.jobs("backup", JobSpec.of("backup", Schedule.fixedRate(Duration.ofDays(1)), run -> once.run()))
                    .shutdown(Shutdown.forEver()));
            pass(5);
            assertThat(once).succeedsWithin(Duration.ZERO);
            pass(5);
        }

        Singleton add(ChildSpec spec) {
            return node.start(AgentJobRecipe.wrap(spec, "jobs.yaml", Mobility.STAYS, Optional.of(machine)));
        }

        /** Starts a run that ends when the test says so, or when it is killed. */
        CompletableFuture<Exit> longRun() {
            LongRun run = new LongRun(new CompletableFuture<>());
            add(node.child("long", term -> run).shutdown(Shutdown.forEver()));
            pass(1);
            return run.ended;
        }
    }

    private record LongRun(CompletableFuture<Exit> ended) implements Child {
        @Override
        public void stop(StopReason why, long killBy) {}

        @Override
        public void kill(StopReason why) {
            ended.complete(Exit.stopped());
        }
    }

    private void pass(int seconds) {
        time.advance(Duration.ofSeconds(seconds));
    }

    private void begin(Standstill.Kind kind, String name) {
        operator.send(
                RequestText.of(new StandstillMessage.Begin(new Standstill(kind, name, "anna", time.instant(), false))));
        pass(20);
    }

    private void end(Standstill.Kind kind, String name) {
        operator.send(RequestText.of(new StandstillMessage.End(new Subject(kind, name), time.instant(), "anna")));
        pass(5);
    }

    /** Asks only the holder, as if the asker had gone long before the key comes free. */
    private void moveTo(String target) {
        String holder = answersTo("contenders crontab").stream()
                .filter(text -> text.contains(" crontab has "))
                .findAny()
                .orElseThrow()
                .split(" ", -1)[1];
        assertThat(answersTo("leave " + holder + " crontab 10000 anna " + target))
                .anyMatch(text -> text.matches(".*awaits .* a backup"));
    }

    private List<String> answersTo(String question) {
        List<String> texts = new ArrayList<>();
        var subscription = operator.listen(texts::add);
        operator.send(question);
        pass(1);
        subscription.close();
        return texts;
    }

    private List<String> ordersOfAMinute() {
        orders.clear();
        pass(60);
        return orders;
    }

    @Test
    void only_the_holder_claims_the_jobs_and_all_of_them_follow_its_crash() {
        Agent a = new Agent("a");
        Agent b = new Agent("b");
        pass(60);
        assertThat(a.jobs).allMatch(Singleton::isRunning);
        assertThat(locks.claimants(Key.of("dump"))).isEmpty();

        locks.kill("a");
        pass(25);

        assertThat(b.jobs).allMatch(Singleton::isRunning);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_shared_key_is_released_after_the_last_run(boolean isDrain) {
        Agent a = new Agent("a");
        Agent b = new Agent("b");
        CompletableFuture<Exit> run = a.longRun();

        if (isDrain) {
            begin(Standstill.Kind.NODE, "a");
        } else {
            a.shared.stepDown(Duration.ofHours(1));
        }
        pass(60);
        assertThat(run).isNotDone();
        assertThat(b.shared.state()).isEqualTo(State.STANDBY);

        run.complete(Exit.stopped());
        pass(5);
        assertThat(b.jobs).allMatch(Singleton::isRunning);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_loss_of_the_shared_key_alone_kills_a_run(boolean isStopping) {
        FakeLocks fake = FakeLocks.withoutLease(time).automatic();
        Agent a = new Agent(fake, Placement.ANYWHERE);
        CompletableFuture<Exit> run = a.longRun();
        if (isStopping) {
            ((OpenSingleton) a.shared).retire();
            pass(1);
        }

        fake.giveToOther(NAME, "b");
        pass(5);

        assertThat(run).isDone();
        assertThat(fake.holds()).allMatch(FakeLocks.FakeHold::isReleased);
    }

    @Test
    void a_pause_stops_one_job_and_that_of_the_shared_key_stops_all() {
        Agent a = new Agent("a");
        Singleton often = a.job("often", Schedule.cron("* * * * *"));

        begin(Standstill.Kind.KEY, "dump");
        assertThat(a.jobs).extracting(Singleton::isRunning).containsExactly(false, true);

        begin(Standstill.Kind.KEY, "crontab");
        pass(600);
        assertThat(a.jobs).noneMatch(Singleton::isRunning);
        assertThat(often.jobs().get(0).overdue()).isFalse();

        end(Standstill.Kind.KEY, "crontab");
        assertThat(a.jobs).extracting(Singleton::isRunning).containsExactly(false, true);
    }

    @Test
    void an_agent_that_lacks_a_job_has_the_others_only_while_no_better_one_is_there() {
        Agent a = new Agent(locks.open("a"), Placement.lastResort("a"));
        new Agent(locks.open("b"), Placement.lastResort("b"));
        assertThat(a.jobs).allMatch(Singleton::isRunning);

        Agent c = new Agent("c");
        assertThat(c.jobs).allMatch(Singleton::isRunning);

        c.machine.place(Placement.lastResort("c")); // a reload has brought a typo
        new Agent("d");
        assertThat(c.jobs).allMatch(Singleton::isRunning);
    }

    @Test
    void a_tick_may_be_late_by_both_takeovers() {
        Duration takeover = Duration.ofSeconds(11);
        locks.bounds = new Bounds(Map.of(Bounds.Mishap.CRASH, takeover), Optional.empty());
        Agent a = new Agent("a");
        Agent b = new Agent("b");
        var tick = time.instant().plusSeconds(6);
        Schedule once = Schedule.calendar("once", after -> Optional.of(tick).filter(after::isBefore));
        a.job("report", once);
        Singleton report = b.job("report", once);
        pass(5);

        locks.kill("a");
        a.shared.stepDown(Duration.ofHours(1)); // the threads of a killed node go on in this test
        pass(30);

        assertThat(report.jobs().get(0).history()).singleElement().satisfies(run -> {
            assertThat(run.outcome()).isEqualTo(RunRecord.Outcome.SUCCEEDED);
            assertThat(run.began().orElseThrow()).isAfter(tick.plus(takeover));
        });
    }

    @Test
    void a_drain_names_the_open_run_and_the_other_jobs_go_on_until_its_end() {
        Agent a = new Agent("a").orders();
        new Agent("b").orders();

        a.duringBackup(() -> {
            begin(Standstill.Kind.NODE, "a");
            assertThat(ordersOfAMinute()).hasSize(30).containsOnly("a");
            assertThat(answersTo("roll 1 node a"))
                    .anyMatch(text -> text.matches("awaits .* a backup"))
                    .anyMatch(text -> text.contains(" busy "));
        });

        assertThat(ordersOfAMinute()).containsOnly("b");
    }

    @Test
    void a_move_reaches_its_target_after_a_long_run() {
        Agent a = new Agent("a").orders();
        new Agent("b").orders();
        new Agent("c").orders();

        a.duringBackup(() -> {
            moveTo("c");
            assertThat(ordersOfAMinute()).hasSize(30).containsOnly("a");
        });

        assertThat(ordersOfAMinute()).containsOnly("c");
    }

    @ParameterizedTest
    @CsvSource({"NODE, a, false", "KEY, crontab, false", "NODE, a, true", "KEY, crontab, true"})
    void an_undrain_or_a_resume_cancels_the_wait(Standstill.Kind kind, String name, boolean isMove) {
        Agent a = new Agent("a").orders();
        new Agent("b").orders();
        Term term = a.shared.term().orElseThrow();

        a.duringBackup(() -> {
            if (isMove) {
                moveTo("b");
            } else {
                begin(kind, name);
            }
            end(kind, name);
            assertThat(ordersOfAMinute()).hasSize(30).containsOnly("a");
        });

        assertThat(term.isHeld()).isTrue();
        assertThat(a.node.singletons()).allMatch(Singleton::isRunning);
    }

    @ParameterizedTest
    @ValueSource(strings = {"crontab", "orders"})
    void a_pause_begins_no_run_even_while_a_drain_waits(String key) {
        Agent a = new Agent("a").orders();

        a.duringBackup(() -> {
            begin(Standstill.Kind.NODE, "a");
            begin(Standstill.Kind.KEY, key);
            assertThat(ordersOfAMinute()).isEmpty();
            end(Standstill.Kind.KEY, key);
            assertThat(ordersOfAMinute()).hasSize(30);
        });

        assertThat(a.node.singletons()).noneMatch(Singleton::isRunning);
    }

    @Test
    void a_loss_does_not_wait_with_a_drain() {
        Agent a = new Agent("a");
        CompletableFuture<Exit> run = a.longRun();
        begin(Standstill.Kind.NODE, "a");

        locks.cutOff("a");
        pass(5);
        assertThat(run).isDone();

        locks.reconnect("a");
        pass(60);
        assertThat(a.shared.state()).isEqualTo(State.STANDBY);
    }

    @ParameterizedTest
    @CsvSource({"2, a", "7, a", "12, b"})
    void the_jobs_return_if_their_machine_is_back_within_the_settle(int outage, String machine) {
        Agent a = new Agent("a").orders();
        new Agent("b").orders();
        new Agent("c").orders();

        locks.cutOff("a");
        pass(outage);
        locks.reconnect("a");
        pass(2);

        assertThat(a.shared.isRunning()).isFalse();
        assertThat(ordersOfAMinute()).containsOnly(machine);
    }

    @Test
    void a_machine_that_came_too_late_is_not_preferred_in_the_next_outage() {
        new Agent("a").orders();
        new Agent("b").orders();
        locks.cutOff("a");
        pass(30);
        locks.cutOff("b");
        locks.reconnect("a");
        pass(3);
        locks.reconnect("b");

        assertThat(ordersOfAMinute()).containsOnly("b");
    }
}
