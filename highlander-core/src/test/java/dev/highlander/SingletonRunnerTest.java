package dev.highlander;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ScriptedLocks.ScriptedHold;
import dev.highlander.internal.singleton.JvmHalt;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Loss;
import dev.highlander.lock.StuckChildException;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Command;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Restart;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What a runner adds to its machine: threads, races, and what fails. */
class SingletonRunnerTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    private final ScriptedLocks locks = new ScriptedLocks(Time.system());

    @Test
    void a_hold_granted_while_the_last_singleton_closes_is_released() throws Exception {
        Singleton singleton = start(sleeper());
        Claimant claimant = locks.nextClaim();
        ScriptedHold hold = new ScriptedHold(Long.MAX_VALUE);
        locks.whenWithdrawn = () -> claimant.granted(hold);
        singleton.close();
        assertThat(hold.awaitReleased()).isTrue();
    }

    @Test
    void a_hold_granted_behind_the_close_of_the_last_singleton_is_released() throws Exception {
        CountDownLatch busy = new CountDownLatch(1);
        locks.whenClaimed = () -> awaitWithoutInterrupt(busy);
        Child child = Highlander.with(locks).wrap(sleeper()).start().start();
        Claimant claimant = locks.nextClaim();
        child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        ScriptedHold hold = new ScriptedHold(Long.MAX_VALUE);
        claimant.granted(hold);
        busy.countDown();
        assertThat(hold.awaitReleased()).isTrue();
    }

    @Test
    void a_hold_granted_behind_a_close_is_given_back_before_that_is_over() throws Exception {
        CountDownLatch busy = new CountDownLatch(1);
        locks.whenClaimed = () -> awaitWithoutInterrupt(busy);
        Child child = Highlander.with(locks).wrap(sleeper()).start().start();
        Claimant claimant = locks.nextClaim();
        ScriptedHold hold = new ScriptedHold(Long.MAX_VALUE);
        CompletionStage<Boolean> released = child.ended().thenApply(exit -> hold.isReleased());
        child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        claimant.granted(hold);
        busy.countDown();
        assertThat(released.toCompletableFuture().get(120, SECONDS)).isTrue();
    }

    @Test
    void a_hold_granted_after_the_last_singleton_has_closed_is_released() throws Exception {
        CountDownLatch over = new CountDownLatch(2);
        ScriptedLocks watched = new ScriptedLocks(new TellsOfClosedAgendas(over));
        Singleton singleton = Highlander.with(watched).start(sleeper());
        Claimant claimant = watched.nextClaim();
        singleton.close();
        assertThat(over.await(120, SECONDS)).isTrue();
        ScriptedHold hold = new ScriptedHold(Long.MAX_VALUE);
        claimant.granted(hold);
        assertThat(hold.awaitReleased()).isTrue();
    }

    @Test
    void a_lock_service_is_told_why_a_term_ended_that_was_stopped() throws Exception {
        Singleton singleton = start(sleeper());
        Claimant claimant = locks.nextClaim();
        ScriptedHold first = locks.grantTo(claimant);
        assertThat(singleton.awaitRunning(LONG)).isTrue();
        singleton.stepDown(Duration.ZERO);
        assertThat(first.awaitReleased()).isTrue();
        assertThat(first.ending).isEqualTo("stepped down");

        ScriptedHold second = locks.grantTo(claimant); // which has kept its place
        assertThat(singleton.awaitRunning(LONG)).isTrue();
        singleton.close();
        assertThat(second.awaitReleased()).isTrue();
        assertThat(second.ending).isEqualTo("closed");
    }

    @Test
    void a_lock_service_is_told_that_a_term_never_started_even_after_one_that_did() throws Exception {
        Singleton singleton = start(sleeper());
        Claimant claimant = locks.nextClaim();
        ScriptedHold first = locks.grantTo(claimant);
        assertThat(singleton.awaitRunning(LONG)).isTrue();
        singleton.stepDown(Duration.ZERO);
        assertThat(first.awaitReleased()).isTrue();

        ScriptedHold second = new ScriptedHold(Long.MAX_VALUE);
        claimant.granted(second);
        singleton.close();

        assertThat(second.awaitReleased()).isTrue();
        assertThat(second.ending).isEqualTo(Hold.NOT_STARTED);
    }

    @Test
    void a_lock_service_is_told_how_a_term_ended_that_ended_by_itself() throws Exception {
        Singleton singleton = start(ChildSpec.task("fails", () -> {
                    throw new IOException("broken");
                })
                .restart(Restart.NEVER));
        ScriptedHold hold = locks.grantTo(locks.nextClaim());
        assertThat(hold.awaitReleased()).isTrue();
        assertThat(hold.ending).isEqualTo("failed");
        singleton.close();
    }

    @Test
    void a_second_hold_is_given_back_and_the_first_is_kept() throws Exception {
        try (Singleton singleton = start(sleeper())) {
            Claimant claimant = locks.nextClaim();
            ScriptedHold first = locks.grantTo(claimant);
            assertThat(singleton.awaitRunning(LONG)).isTrue();
            ScriptedHold second = locks.grantTo(claimant);
            assertThat(second.awaitReleased()).isTrue();
            assertThat(first.isReleased()).isFalse();
            assertThat(singleton.state()).isEqualTo(State.RUNNING);
        }
    }

    @Test
    void a_lock_service_that_fails_does_not_keep_the_rest_from_being_done() throws Exception {
        Singleton singleton = start(sleeper());
        ScriptedHold hold = locks.grantTo(locks.nextClaim());
        assertThat(singleton.awaitRunning(LONG)).isTrue();
        locks.whenWithdrawn = () -> {
            throw new IllegalStateException("a bug of the lock service");
        };
        singleton.close();
        assertThat(hold.awaitReleased()).isTrue();
        assertThat(singleton.closed().toCompletableFuture().get(120, SECONDS)).isEqualTo(Exit.stopped());
    }

    @Test
    void who_waits_for_it_to_run_may_wait_for_ever() throws Exception {
        try (Singleton singleton = start(sleeper())) {
            locks.grantTo(locks.nextClaim());
            assertThat(singleton.awaitRunning(ChronoUnit.FOREVER.getDuration())).isTrue();
        }
    }

    @Test
    void a_child_for_which_there_is_no_thread_is_not_started() throws Exception {
        isNotStarted(ChildSpec.service("service", () -> () -> {}));
        isNotStarted(sleeper().threads(work -> {
            throw new OutOfMemoryError("unable to create native thread");
        }));
    }

    private static void isNotStarted(ChildSpec child) throws Exception {
        ScriptedLocks poor = new ScriptedLocks(new NoThreads());
        Singleton singleton = Highlander.with(poor).start(child.restart(Restart.NEVER));
        ScriptedHold hold = poor.grantTo(poor.nextClaim());
        Exit exit = singleton.closed().toCompletableFuture().get(120, SECONDS);
        assertThat(exit.kind()).isEqualTo(Exit.Kind.NOT_STARTED);
        assertThat(exit.cause()).get().isInstanceOf(OutOfMemoryError.class);
        assertThat(hold.awaitReleased()).isTrue();
    }

    @Test
    void a_task_costs_one_thread() throws Exception {
        AtomicInteger made = new AtomicInteger();
        ChildSpec counted = Highlander.with(locks)
                .task("counted", term -> new CountDownLatch(1).await())
                .threads(work -> new Thread(work, "thread " + made.incrementAndGet()));
        try (Singleton singleton = start(counted)) {
            locks.grantTo(locks.nextClaim());
            assertThat(singleton.awaitRunning(LONG)).isTrue();
        }
        assertThat(made).hasValue(1);
    }

    @Test
    void a_task_is_interrupted_even_when_there_is_no_thread_left_to_ask_it_on() throws Exception {
        CountDownLatch exhausted = new CountDownLatch(1);
        ScriptedLocks poor = new ScriptedLocks(new ThreadsUntil(exhausted));
        Singleton singleton = Highlander.with(poor).start(sleeper());
        ScriptedHold hold = poor.grantTo(poor.nextClaim());
        assertThat(singleton.awaitRunning(LONG)).isTrue();
        exhausted.countDown();
        singleton.close();
        assertThat(hold.awaitReleased()).isTrue();
    }

    @Test
    void a_command_that_is_not_there_is_reported_and_its_key_released() throws Exception {
        CompletableFuture<String> last = new CompletableFuture<>();
        Singleton singleton =
                start(ChildSpec.command("child", "/no/such/program").restart(Restart.NEVER));
        singleton.listen(transition -> {
            if (transition.to() == State.CLOSED) {
                last.complete(transition.toString());
            }
        });
        ScriptedHold hold = locks.grantTo(locks.nextClaim());
        Exit exit = singleton.closed().toCompletableFuture().get(120, SECONDS);
        assertThat(exit.kind()).isEqualTo(Exit.Kind.NOT_STARTED);
        assertThat(exit.cause()).get().isInstanceOf(IOException.class);
        assertThat(hold.awaitReleased()).isTrue();
        assertThat(last.get(120, SECONDS))
                .startsWith("singleton child on node: STARTING -> CLOSED, START_FAILED, term 7, child child: ")
                .contains("/no/such/program");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The command needs a Unix shell.")
    void a_command_is_told_its_term(@TempDir Path directory) throws Exception {
        Singleton singleton = start(ChildSpec.command(
                        "child",
                        Command.of("sh", "-c", "echo $HIGHLANDER_KEY,$HIGHLANDER_TOKEN,$HIGHLANDER_NODE > term")
                                .directory(directory)
                                .silent())
                .restart(Restart.NEVER));
        locks.grantTo(locks.nextClaim());
        assertThat(singleton.closed().toCompletableFuture().get(120, SECONDS).status())
                .hasValue(0);
        assertThat(directory.resolve("term")).hasContent("key,7,node");
    }

    @Test
    void a_child_that_ends_without_an_exit_has_failed() throws Exception {
        CompletableFuture<Exit> ended = new CompletableFuture<>();
        Singleton singleton =
                start(ChildSpec.of("child", () -> new Foreign(ended)).restart(Restart.NEVER));
        ScriptedHold hold = locks.grantTo(locks.nextClaim());
        assertThat(singleton.awaitRunning(LONG)).isTrue();
        ended.complete(null);
        assertThat(singleton.closed().toCompletableFuture().get(120, SECONDS).kind())
                .isEqualTo(Exit.Kind.FAILED);
        assertThat(hold.awaitReleased()).isTrue();
    }

    @Test
    void a_child_that_ignores_its_kill_while_its_key_is_lost_takes_the_jvm_down() throws Exception {
        CountDownLatch prepared = new CountDownLatch(1);
        CountDownLatch halted = new CountDownLatch(1);
        CompletableFuture<Exit> ended = new CompletableFuture<>();
        Singleton singleton = Highlander.with(locks)
                .halt(new JvmHalt() {
                    @Override
                    public Consumer<String> prepare(Predicate<Thread> isStuck) {
                        return why -> prepared.countDown();
                    }

                    @Override
                    public void now() {
                        halted.countDown();
                    }
                })
                .start(ChildSpec.of("child", () -> new Foreign(ended)));
        Claimant claimant = locks.nextClaim();
        ScriptedHold hold = locks.grantTo(claimant);
        assertThat(singleton.awaitRunning(LONG)).isTrue();
        hold.deadBy = Time.system().nanos();
        claimant.lost(hold, Loss.DISCONNECTED);
        assertThat(prepared.await(120, SECONDS)).isTrue();
        assertThat(halted.await(120, SECONDS)).isTrue();
        assertThat(singleton.state()).isEqualTo(State.STUCK);
        assertThat(hold.isReleased()).isFalse();
        CountDownLatch standby = new CountDownLatch(1);
        singleton.listen(transition -> {
            if (transition.to() == State.STANDBY) { // it may hear of what came before
                standby.countDown();
            }
        });
        ended.complete(Exit.stopped());
        assertThat(standby.await(120, SECONDS)).isTrue();
        assertThat(hold.isReleased()).isTrue();
        singleton.close();
    }

    @Test
    @Tag("slow")
    void closing_one_whose_child_ignores_its_kill_says_so() throws Exception {
        CompletableFuture<Exit> ended = new CompletableFuture<>();
        Singleton singleton =
                start(ChildSpec.of("child", () -> new Foreign(ended)).shutdown(Shutdown.kill()));
        ScriptedHold hold = locks.grantTo(locks.nextClaim());
        assertThat(singleton.awaitRunning(LONG)).isTrue();
        assertThatThrownBy(singleton::close)
                .isInstanceOf(StuckChildException.class)
                .hasMessageContaining("child has ignored its kill")
                .hasMessageContaining("onStop");
        assertThat(hold.isReleased()).isFalse();
        ended.complete(Exit.stopped());
        assertThat(hold.awaitReleased()).isTrue();
        singleton.closed().toCompletableFuture().get(120, SECONDS);
        singleton.close();
    }

    private static final class BrokenMessage extends RuntimeException {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new IllegalStateException("a bug in the exception itself");
        }
    }

    @Test
    void listeners_hear_of_a_failure_whose_message_throws() throws Exception {
        BlockingQueue<State> told = new LinkedBlockingQueue<>();
        ChildSpec child = ChildSpec.task("child", () -> {
            throw new BrokenMessage();
        });
        try (Singleton singleton = Highlander.with(locks)
                .listener(transition -> told.add(transition.to()))
                .start(child.restart(Restart.NEVER))) {
            locks.grantTo(locks.nextClaim());
            State last = told.poll(120, SECONDS);
            while (last != null && last != State.CLOSED) {
                last = told.poll(120, SECONDS);
            }
            assertThat(last).isEqualTo(State.CLOSED);
            assertThat(singleton.state()).isEqualTo(State.CLOSED);
        }
    }

    @Test
    @Tag("thorough")
    void a_singleton_is_listed_only_when_it_is_complete() throws Exception {
        Highlander highlander = Highlander.with(locks);
        AtomicBoolean over = new AtomicBoolean();
        CountDownLatch listing = new CountDownLatch(1);
        CompletableFuture<Void> lists = CompletableFuture.runAsync(
                () -> {
                    while (!over.get()) {
                        highlander
                                .singletons()
                                .forEach(each -> each.listen(transition -> {}).close());
                        listing.countDown();
                    }
                },
                work -> new Thread(work).start());
        listing.await();
        for (int i = 0; i < 3000 && !lists.isDone(); i++) {
            highlander
                    .start(ChildSpec.task("child", () -> new CountDownLatch(1).await()))
                    .close();
        }
        over.set(true);
        lists.join();
        assertThat(highlander.singletons()).isEmpty();
    }

    private Singleton start(ChildSpec child) {
        return Highlander.with(locks).whenStuck(WhenStuck.REPORT).start(child);
    }

    private static ChildSpec sleeper() {
        return ChildSpec.task("child", () -> new CountDownLatch(1).await());
    }

    /** Ends when the test says so. */
    private record Foreign(CompletableFuture<Exit> end) implements Child {
        @Override
        public CompletionStage<Exit> ended() {
            return end;
        }

        @Override
        public void stop(StopReason why, long killBy) {}

        @Override
        public void kill(StopReason why) {}
    }

    private static void awaitWithoutInterrupt(CountDownLatch latch) {
        try {
            boolean ignored = latch.await(120, SECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** A machine that has no threads left for children. */
    private record NoThreads() implements RealTime {
        @Override
        public Fork fork(String name, Runnable work) {
            throw new OutOfMemoryError("unable to create native thread");
        }
    }

    /** A machine that has no threads left as soon as a test says so. */
    private record ThreadsUntil(CountDownLatch exhausted) implements RealTime {
        @Override
        public Fork fork(String name, Runnable work) {
            if (exhausted.getCount() == 0) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return Time.system().fork(name, work);
        }
    }

    /** Counts the agendas that are closed. */
    private record TellsOfClosedAgendas(CountDownLatch closed) implements RealTime {
        @Override
        public Agenda agenda(String name) {
            Agenda real = Time.system().agenda(name);
            return new Agenda() {
                @Override
                public void execute(Runnable work) {
                    real.execute(work);
                }

                @Override
                public Timer at(long nanos, Runnable work) {
                    return real.at(nanos, work);
                }

                @Override
                public boolean isCurrent() {
                    return real.isCurrent();
                }

                @Override
                public void close() {
                    real.close();
                    closed.countDown();
                }
            };
        }
    }

    /** The system's, but for what a test replaces. */
    private interface RealTime extends Time {
        @Override
        default long nanos() {
            return Time.system().nanos();
        }

        @Override
        default long leap() {
            return Time.system().leap();
        }

        @Override
        default Instant instant() {
            return Time.system().instant();
        }

        @Override
        default Agenda agenda(String name) {
            return Time.system().agenda(name);
        }

        @Override
        default Fork fork(String name, Runnable work) {
            return Time.system().fork(name, work);
        }
    }
}
