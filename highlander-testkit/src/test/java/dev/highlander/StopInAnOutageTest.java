package dev.highlander;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job with a reserved run is closed while the lock service is away. */
@Tag("slow")
class StopInAnOutageTest {
    private final ManualTime time = ManualTime.withThreads();
    private final FakeLocks locks = FakeLocks.withLease(time, Lease.DEFAULT).automatic();
    private final FakeLocks otherLocks =
            FakeLocks.withLease(time, Lease.DEFAULT).automatic();
    private final ReservingLocks shelf = new ReservingLocks();
    private final Stage.Halts halts = new Stage.Halts(time);
    private final Highlander node = Highlander.with(shelf.around(locks))
            .withoutShutdownHook()
            .whenStuck(WhenStuck.HALT)
            .halt(halts);
    private final Highlander other = Highlander.with(otherLocks)
            .withoutShutdownHook()
            .whenStuck(WhenStuck.HALT)
            .halt(halts);
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch done = new CountDownLatch(1);
    private final ChildSpec job =
            node.jobs("export", JobSpec.of("export", Schedule.fixedRate(Duration.ofHours(1)), run -> {
                begun.countDown();
                done.await();
            }));

    @AfterEach
    void stopAll() {
        done.countDown();
        List.of(node, other).forEach(each -> each.singletons().forEach(open -> ((OpenSingleton) open).beginToClose()));
        time.advance(ofMinutes(5));
        time.close();
    }

    private void cutOffDuringTheRun() {
        time.runUntil(() -> begun.getCount() == 0 && node.singletons().stream().allMatch(Singleton::isRunning));
        shelf.isAway = true;
        locks.cutOff();
        otherLocks.cutOff();
    }

    /** Another node takes the key. Otherwise the next term could begin before the test has seen this one end. */
    private void revoke(Singleton singleton) {
        locks.giveToOther(singleton.key(), "successor");
    }

    private void loseTheKey(Singleton singleton) {
        time.runUntil(singleton::isRunning);
        cutOffDuringTheRun();
        while (singleton.state() == State.RUNNING) {
            time.advance(ofMillis(100));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tree", "service", "supervisor", "other locks"})
    void a_job_inside_a_singleton_that_loses_its_key_ends_without_any_wait(String nesting) {
        Singleton outer = switch (nesting) {
            case "tree" -> node.start(ChildSpec.tree("outer", Supervisor.oneForOne(node.wrap(job))));
            case "supervisor" ->
                node.start(ChildSpec.service(
                        "outer",
                        () -> Supervisor.oneForOne(node.wrap(job))
                                .time(time)
                                .withoutShutdownHook()
                                .start()));
            default ->
                (nesting.equals("service") ? node : other).start(ChildSpec.service("outer", () -> node.start(job)));
        };

        loseTheKey(outer);

        time.runUntil(() -> outer.state() == State.STANDBY);
        assertThat(halts.prepared).isEmpty();
    }

    @Test
    void a_job_that_is_closed_before_the_loss_ends_with_it() {
        Singleton outer =
                node.start(ChildSpec.service("outer", () -> node.start(job)).shutdown(Shutdown.forEver()));
        cutOffDuringTheRun();
        outer.stepDown(ofMinutes(1));
        time.runUntil(() -> node.singletons().stream().allMatch(each -> each.state() == State.STOPPING));

        time.advance(outer.term().orElseThrow().remaining().minusSeconds(4)); // the last moment for a stop

        time.runUntil(() -> outer.state() == State.STANDBY);
        assertThat(halts.prepared).isEmpty();
    }

    @Test
    void a_retired_run_goes_on_beside_a_loop_that_loses_its_key() {
        OpenSingleton export = (OpenSingleton) node.start(job);
        time.runUntil(() -> begun.getCount() == 0);
        Singleton loop = node.run("loop", term -> Stage.loop());
        cutOffDuringTheRun();
        export.retire();

        time.advance(ofSeconds(20));

        time.runUntil(() -> loop.state() == State.STANDBY);
        assertThat(export.term().orElseThrow().isHeld()).isTrue();
    }

    @Test
    void a_hurried_run_keeps_its_reservation_so_it_halts_nothing_itself() {
        OpenSingleton export = (OpenSingleton) node.schedule("export", Schedule.oncePerTerm(), run -> {
            begun.countDown();
            Stage.deaf(done);
        });
        CountDownLatch loopEnds = new CountDownLatch(1);
        Singleton loop = node.run("loop", term -> Stage.deaf(loopEnds));
        loseTheKey(loop);
        export.beginToClose();
        time.runUntilIdle();
        loopEnds.countDown();
        time.runUntil(() -> loop.state() == State.STANDBY);

        time.advance(ofMinutes(1));

        assertThat(halts.prepared).isEmpty();
    }

    @Test
    void a_killed_job_ends_before_its_supervisor_would_call_it_stuck() {
        OpenSingleton export = succeedInAnOutage();

        export.runner().kill(StopReason.SHUTDOWN);
        assertThat(JobLines.in(Level.WARNING, () -> time.advance(ofMillis(900))))
                .anyMatch(line -> line.contains("retry it"));

        assertThat(export.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void only_the_end_of_the_node_gives_up_an_unstored_success_and_it_warns() {
        OpenSingleton export = succeedInAnOutage();
        export.runner().stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        time.advance(ofMinutes(1));
        assertThat(export.state()).isEqualTo(State.STOPPING);

        export.beginToClose();
        List<String> warnings = JobLines.in(Level.WARNING, () -> time.advance(ofSeconds(9)));

        assertThat(export.state()).isEqualTo(State.CLOSED);
        assertThat(warnings).anyMatch(line -> line.contains("retry it"));
    }

    private OpenSingleton succeedInAnOutage() {
        Singleton export = node.start(job.shutdown(Shutdown.forEver()));
        cutOffDuringTheRun();
        time.runUntil(() -> !Stage.isAlive("export-start")); // its last step is to listen for the end
        time.advance(ofSeconds(10));
        done.countDown();
        time.runUntil(() -> export.jobs().get(0).running().isEmpty());
        return (OpenSingleton) export;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_closing_job_keeps_its_grace_when_a_loop_beside_it_loses_its_key(boolean closesBoth) {
        OpenSingleton export = (OpenSingleton) node.start(job.shutdown(Shutdown.forEver()));
        time.runUntil(() -> begun.getCount() == 0);
        CountDownLatch loopEnds = new CountDownLatch(1);
        OpenSingleton loop = (OpenSingleton)
                node.start(node.task("loop", term -> Stage.deaf(loopEnds)).shutdown(Shutdown.forEver()));
        time.runUntil(loop::isRunning);
        if (closesBoth) {
            loop.beginToClose();
            time.runUntilIdle();
        }
        export.beginToClose();
        time.runUntilIdle();

        revoke(loop);
        time.advance(ofMillis(500));
        loopEnds.countDown();
        time.runUntil(() -> !loop.state().hasChild());

        assertThat(export.term().filter(Term::isHeld)).isPresent();
    }

    /** The test's thread stands for a worker of the service, which the service joins when it stops. */
    @Test
    void a_job_that_an_unknown_thread_has_closed_ends_before_a_service_that_waits_for_it_halts_the_jvm() {
        OpenSingleton export = (OpenSingleton) node.start(job.shutdown(Shutdown.forEver()));
        Singleton outer = node.start(ChildSpec.service(
                "outer", () -> () -> export.closed().toCompletableFuture().join()));
        time.runUntil(() -> begun.getCount() == 0 && outer.isRunning());
        export.beginToClose();
        time.runUntilIdle();

        revoke(outer);
        while (export.term().filter(Term::isHeld).isPresent() && halts.prepared.isEmpty()) {
            time.advance(ofMillis(100));
        }
        time.runUntil(() -> !outer.state().hasChild() || !halts.prepared.isEmpty());

        assertThat(halts.prepared).isEmpty();
    }

    @Test
    void a_closing_job_keeps_its_grace_when_a_loop_beside_it_obeys_its_kill() {
        OpenSingleton export = (OpenSingleton) node.start(job.shutdown(Shutdown.forEver()));
        CountDownLatch loopEnds = new CountDownLatch(1);
        Singleton loop =
                node.start(node.task("loop", term -> Stage.deaf(loopEnds)).shutdown(Shutdown.kill()));
        time.runUntil(() -> begun.getCount() == 0 && loop.isRunning());
        export.beginToClose();
        time.runUntilIdle();

        revoke(loop);
        time.advance(ofMillis(100));
        loopEnds.countDown();
        time.runUntil(() -> !loop.state().hasChild());
        time.advance(ofSeconds(5));

        assertThat(export.term().filter(Term::isHeld)).isPresent();
    }

    @Test
    void a_closing_job_keeps_its_grace_when_a_tree_with_another_singleton_loses_its_key() {
        OpenSingleton export = (OpenSingleton) node.start(job.shutdown(Shutdown.forEver()));
        CountDownLatch loopEnds = new CountDownLatch(1);
        ChildSpec loop = node.task("loop", term -> Stage.deaf(loopEnds));
        Singleton tree = node.start(ChildSpec.tree("tree", Supervisor.oneForOne(node.wrap(loop))));
        time.runUntil(() -> begun.getCount() == 0
                && node.singletons().stream().filter(Singleton::isRunning).count() == 3);
        CompletableFuture.runAsync(export::beginToClose).join();
        time.runUntilIdle();

        revoke(tree);
        time.advance(ofMillis(500));
        loopEnds.countDown();
        time.runUntil(() -> !tree.state().hasChild());

        assertThat(export.term().filter(Term::isHeld)).isPresent();
    }
}
