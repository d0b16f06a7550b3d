package dev.highlander.supervisor;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.highlander.internal.supervisor.StartPermit;
import dev.highlander.supervisor.SupervisorMachine.Event;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * A started child may run, whatever its methods do. If its {@code ended()} or {@code stuck()} throws, it still counts as started, or
 * it would be started again beside itself.
 */
class BrokenChildrenTest {
    private static final Logger LOG = Logger.getLogger("dev.highlander.supervisor");

    private final ManualTime time = ManualTime.create();
    private final List<BrokenChild> started = new ArrayList<>();
    private final List<LogRecord> logged = new ArrayList<>();
    private Consumer<BrokenChild> flaw = child -> {};

    private final Handler listener = new Handler() {
        @Override
        public void publish(LogRecord line) {
            logged.add(line);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void listens() {
        LOG.setUseParentHandlers(false);
        LOG.addHandler(listener);
    }

    @AfterEach
    void listensNoMore() {
        LOG.removeHandler(listener);
        LOG.setUseParentHandlers(true);
    }

    private ChildSpec spec(String id) {
        return ChildSpec.of(id, () -> {
            BrokenChild child = new BrokenChild();
            flaw.accept(child);
            started.add(child);
            return child;
        });
    }

    private SupervisorRunner start(SupervisorSpec spec) {
        SupervisorRunner runner = new SupervisorRunner(spec.name("app"), time, StartPermit.ALWAYS);
        runner.begin();
        time.runUntilIdle();
        return runner;
    }

    private Stream<DynamicTest> each(Consumer<Flaw> test) {
        return Flaw.all().stream()
                .map(next -> dynamicTest(next.name(), () -> {
                    started.clear();
                    logged.clear();
                    flaw = next.make();
                    test.accept(next);
                }));
    }

    @TestFactory
    Stream<DynamicTest> inTheFirstStartItIsKilledAndTheStartHasFailedButIsNotOverBeforeItsEndIsSeen() {
        return each(flaw -> {
            SupervisorRunner app = start(oneForOne(spec("a")));
            time.advance(Duration.ofDays(1));
            assertThat(started).hasSize(1);
            assertThat(started.get(0).asked).containsExactly("kill");
            assertThat(app.up().isDone()).isEqualTo(flaw.comesUp());
            assertThat(app.over()).as("it may run").isNotDone();
            if (!flaw.comesUp()) {
                assertThat(app.stuck().toCompletableFuture().join().ids()).containsExactly("a");
                assertThat(app.stuck().toCompletableFuture().join().because()).isInstanceOf(StartFailedException.class);
            }
            assertThat(app.children()).containsExactly(new ChildInfo("a", ChildType.WORKER, true));
            assertThat(logged.get(0).getMessage()).startsWith("Supervisor app: The child a is killed");
            assertThat(logged.get(0).getThrown()).isNotNull();

            started.get(0).ended.complete(Exit.stopped());
            time.runUntilIdle();
            assertThat(app.over().isDone()).isEqualTo(flaw.endIsSeen());
        });
    }

    @TestFactory
    Stream<DynamicTest> inARestartItIsNotStartedAgainBeforeItsEndIsSeen() {
        return each(flaw -> {
            Consumer<BrokenChild> broken = this.flaw;
            this.flaw = child -> {};
            SupervisorRunner app = start(oneForOne(spec("a"), spec("b")));
            this.flaw = broken;
            started.get(0).ended.complete(Exit.completed());
            time.advance(Duration.ofDays(1));
            assertThat(started).hasSize(3);

            this.flaw = child -> {};
            started.get(1).ended.complete(Exit.completed());
            time.runUntilIdle();
            assertThat(started).as("the others are looked after").hasSize(4);

            started.get(2).ended.complete(Exit.stopped());
            time.runUntilIdle();
            assertThat(started).hasSize(flaw.endIsSeen() ? 5 : 4);
            assertThat(app.over()).isNotDone();
        });
    }

    @TestFactory
    Stream<DynamicTest> whoAddsItIsToldAndItIsListedForAsLongAsItMayRun() {
        return each(flaw -> {
            SupervisorRunner app = start(oneForOne());
            CompletableFuture<Void> answer = app.add(spec("a"));
            time.runUntilIdle();
            AtomicReference<Throwable> told = new AtomicReference<>();
            var _ = answer.whenComplete((ok, refusal) -> told.set(refusal));
            if (flaw.comesUp()) {
                assertThat(told.get()).isNull();
            } else {
                assertThat(told.get()).isInstanceOf(KillIgnoredException.class).hasCauseInstanceOf(Exception.class);
            }
            assertThat(app.children()).containsExactly(new ChildInfo("a", ChildType.WORKER, true));
            CompletableFuture<Void> again = app.call(call -> new Event.Restart(call, "a"));
            time.runUntilIdle();
            assertThat(again).isCompletedExceptionally();

            started.get(0).ended.complete(Exit.stopped());
            time.runUntilIdle();
            assertThat(app.children()).hasSize(flaw.endIsSeen() ? 0 : 1);
            assertThat(started).hasSize(1);
        });
    }

    @Test
    void an_exception_is_what_it_died_of() {
        flaw = child -> child.endedStage = child.ended.thenApply(exit -> {
            throw new IllegalStateException("of this");
        });
        start(oneForOne(spec("a").restart(Restart.ON_FAILURE)));
        started.get(0).ended.complete(Exit.completed());
        time.runUntilIdle();
        assertThat(started).hasSize(2);
        assertThat(logged.get(0).getThrown()).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void a_stop_that_throws_is_followed_by_a_kill_even_where_there_is_grace_for_ever() {
        flaw = child -> child.stopThrows = new LinkageError("no such method");
        SupervisorRunner app = start(oneForOne(spec("a"), spec("b").shutdown(Shutdown.forEver())));
        app.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        time.runUntilIdle();
        assertThat(started.get(1).asked).containsExactly("stop", "kill");
        assertThat(logged.get(0).getMessage()).contains("child b could not be asked to end");
        assertThat(logged.get(0).getThrown()).isInstanceOf(LinkageError.class);
        started.get(1).ended.complete(Exit.stopped());
        time.advance(Duration.ofSeconds(1));
        assertThat(app.stuck().toCompletableFuture().join().ids()).containsExactly("a");
    }

    @Test
    void a_kill_that_throws_leaves_it_stuck_and_holds_up_nobody() {
        flaw = child -> {
            child.restThrows = true;
            child.stopThrows = new LinkageError("no such method");
        };
        SupervisorRunner app = start(oneForOne(spec("a"), spec("b")));
        assertThat(app.owns(Thread.currentThread())).isFalse();
        app.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        time.advance(Duration.ofSeconds(2));
        assertThat(app.stuck().toCompletableFuture().join().ids()).containsExactly("a", "b");
        assertThat(logged.get(0).getMessage()).endsWith("child b could not be asked to end, so it is killed.");
        assertThat(logged.get(1).getMessage()).contains("the kill of child b").endsWith("The child may still run.");
    }

    @Test
    void a_recipe_that_returns_null_has_started_nothing() {
        @SuppressWarnings("NullAway")
        ChildSpec nothing = ChildSpec.of("a", () -> null);
        SupervisorRunner app = start(oneForOne(nothing));
        assertThat(app.over().join().cause().orElseThrow())
                .isInstanceOf(StartFailedException.class)
                .hasRootCauseMessage("The start of child a returned null. Return a Child.");
    }

    @Test
    void news_of_an_earlier_run_are_none_of_the_present_one() {
        SupervisorRunner app = start(oneForOne(spec("a").shutdown(Shutdown.forEver())));
        BrokenChild first = started.get(0);
        first.ended.complete(Exit.completed());
        time.runUntilIdle();
        BrokenChild second = started.get(1);
        second.stopThrows = new LinkageError();
        app.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        ((CompletableFuture<?>) first.stuckStage).complete(null);
        time.runUntilIdle();
        assertThat(logged).noneMatch(line -> line.getMessage().contains("has ignored its kill"));
    }

    @Test
    void nobody_else_can_complete_the_end_of_a_child_of_ours() throws Exception {
        Child task = ChildSpec.task("a", () -> new CompletableFuture<>().join())
                .start()
                .start();
        Child tree = ChildSpec.tree("b", oneForOne()).start().start(time);
        for (Child child : List.of(task, tree)) {
            child.ended().toCompletableFuture().cancel(true);
            child.started().toCompletableFuture().cancel(true);
            child.stuck().toCompletableFuture().cancel(true);
            assertThat(child.ended().toCompletableFuture()).isNotDone();
        }
        assertThat(tree.stuck().toCompletableFuture()).isNotDone();
        task.kill(StopReason.SHUTDOWN);
    }
}
