package dev.highlander;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ScriptedLocks.ScriptedHold;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Loss;
import dev.highlander.lock.StuckChildException;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Restart;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Time;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@link Singleton#await()} ends when the singleton is over, and never waits for something that can't happen. */
@Tag("slow")
class AwaitTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ScriptedLocks locks = new ScriptedLocks(Time.system());
    private final Highlander highlander = Highlander.with(locks).withoutShutdownHook();
    private final CountDownLatch never = new CountDownLatch(1);

    /** A thread that calls {@code await()}. */
    private record Waiter(Thread thread, FutureTask<Exit> result) {
        static Waiter of(Singleton singleton) {
            FutureTask<Exit> result = new FutureTask<>(singleton::await);
            Thread thread = new Thread(result, "waiter");
            thread.setDaemon(true);
            thread.start();
            return new Waiter(thread, result);
        }

        /** Returns when the thread waits, or has ended. */
        Waiter parked() {
            while (thread.getState() == Thread.State.RUNNABLE || thread.getState() == Thread.State.BLOCKED) {
                Thread.onSpinWait();
            }
            return this;
        }

        Exit exit() throws Exception {
            return result.get(TIMEOUT.toSeconds(), SECONDS);
        }
    }

    @Test
    void a_lost_key_does_not_end_the_wait_and_a_close_does() throws Exception {
        Singleton singleton = highlander.run("relay", term -> never.await());
        Claimant claimant = locks.nextClaim();
        ScriptedHold hold = locks.grantTo(claimant);
        assertThat(singleton.awaitRunning(TIMEOUT)).isTrue();
        Waiter waiter = Waiter.of(singleton).parked();

        claimant.lost(hold, Loss.DISCONNECTED);
        assertThat(hold.awaitReleased()).isTrue();
        assertThat(waiter.parked().result()).isNotDone();

        singleton.close();
        assertThat(waiter.exit()).isEqualTo(Exit.stopped());
        assertThat(singleton.await()).isEqualTo(Exit.stopped());
    }

    @Test
    void a_final_failure_is_returned_after_the_listeners_have_seen_it() throws Exception {
        IOException failure = new IOException("no route");
        CountDownLatch listenerBegun = new CountDownLatch(1);
        Semaphore listenerMayEnd = new Semaphore(0);
        ChildSpec child = ChildSpec.task("job", () -> {
            throw failure;
        });
        Singleton singleton = highlander
                .listener(transition -> {
                    if (transition.to() == State.CLOSED) {
                        listenerBegun.countDown();
                        listenerMayEnd.acquireUninterruptibly();
                    }
                })
                .start(child.restart(Restart.NEVER));
        locks.grantTo(locks.nextClaim());
        assertThat(listenerBegun.await(TIMEOUT.toSeconds(), SECONDS)).isTrue();

        Waiter waiter = Waiter.of(singleton).parked();
        assertThat(waiter.result()).isNotDone();
        listenerMayEnd.release();

        assertThat(waiter.exit()).isEqualTo(Exit.failed(failure));
    }

    @Test
    void an_interrupt_ends_the_wait_but_not_the_singleton() {
        try (Singleton singleton = highlander.run("relay", term -> never.await())) {
            Waiter waiter = Waiter.of(singleton).parked();

            waiter.thread().interrupt();

            assertThatThrownBy(waiter::exit).hasCauseInstanceOf(InterruptedException.class);
            assertThat(singleton.state()).isEqualTo(State.STANDBY);
        }
    }

    @Test
    void the_child_is_refused() throws Exception {
        CompletableFuture<Singleton> own = new CompletableFuture<>();
        own.complete(
                highlander.start(ChildSpec.task("job", () -> own.get().await()).restart(Restart.NEVER)));
        locks.grantTo(locks.nextClaim());

        assertThat(own.get().await().cause().orElseThrow())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("singleton job called await()");
    }

    @Test
    void a_thread_of_the_child_that_waits_before_the_start_has_returned_is_refused() throws Exception {
        CompletableFuture<Singleton> own = new CompletableFuture<>();
        CompletableFuture<Waiter> early = new CompletableFuture<>();
        try (Singleton singleton = highlander.start(ChildSpec.of("job", () -> {
            Waiter waiter = Waiter.of(own.get()).parked();
            early.complete(waiter);
            return childOf(waiter.thread());
        }))) {
            own.complete(singleton);
            locks.grantTo(locks.nextClaim());

            assertThatThrownBy(early.get(TIMEOUT.toSeconds(), SECONDS)::exit)
                    .hasCauseInstanceOf(IllegalStateException.class);
        }
    }

    private static Child childOf(Thread thread) {
        CompletableFuture<Exit> ended = new CompletableFuture<>();
        return new Child() {
            @Override
            public CompletionStage<Exit> ended() {
                return ended;
            }

            @Override
            public void stop(StopReason why, long killBy) {
                kill(why);
            }

            @Override
            public void kill(StopReason why) {
                ended.complete(Exit.stopped());
            }

            @Override
            public boolean owns(Thread other) {
                return other == thread;
            }
        };
    }

    @Test
    void a_listener_is_refused_before_the_end_and_gets_the_exit_at_the_end() throws Exception {
        Singleton singleton = highlander.run("relay", term -> never.await());
        FutureTask<Exit> early = new FutureTask<>(singleton::await);
        FutureTask<Exit> last = new FutureTask<>(singleton::await);
        singleton.listen(transition -> (transition.to() == State.CLOSED ? last : early).run());
        locks.grantTo(locks.nextClaim());

        assertThatThrownBy(() -> early.get(TIMEOUT.toSeconds(), SECONDS))
                .hasCauseInstanceOf(IllegalStateException.class);
        singleton.close();
        assertThat(last.get(TIMEOUT.toSeconds(), SECONDS)).isEqualTo(Exit.stopped());
    }

    @Test
    void the_close_of_a_child_that_is_already_stuck_ends_the_wait() throws Exception {
        Semaphore mayEnd = new Semaphore(0);
        CountDownLatch stuck = new CountDownLatch(1);
        Singleton singleton = highlander
                .listener(transition -> {
                    if (transition.to() == State.STUCK) {
                        stuck.countDown();
                    }
                })
                .start(ChildSpec.task("deaf", mayEnd::acquireUninterruptibly)
                        .shutdown(Shutdown.grace(Duration.ofMillis(1))));
        locks.grantTo(locks.nextClaim());
        assertThat(singleton.awaitRunning(TIMEOUT)).isTrue();
        singleton.stepDown(Duration.ZERO);
        assertThat(stuck.await(TIMEOUT.toSeconds(), SECONDS)).isTrue();
        Waiter waiter = Waiter.of(singleton).parked();
        assertThat(waiter.result()).isNotDone();

        assertThatThrownBy(singleton::close).isInstanceOf(StuckChildException.class);

        assertThatThrownBy(waiter::exit).hasCauseInstanceOf(StuckChildException.class);
        mayEnd.release();
    }

    @Test
    void another_implementation_waits_for_its_closed_stage() throws Exception {
        CompletableFuture<Exit> closed = new CompletableFuture<>();
        InvocationHandler onlyClosed = (proxy, method, arguments) -> method.isDefault()
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : closed.minimalCompletionStage();
        Waiter waiter = Waiter.of((Singleton) Proxy.newProxyInstance(
                        Singleton.class.getClassLoader(), new Class<?>[] {Singleton.class}, onlyClosed))
                .parked();
        assertThat(waiter.result()).isNotDone();

        closed.complete(Exit.completed());

        assertThat(waiter.exit()).isEqualTo(Exit.completed());
    }

    /** A task and a job, with a hook that keeps the JVM until {@code main} has ended. */
    static final class Application {
        private Application() {}

        public static void main(String[] args) throws InterruptedException {
            Semaphore mainHasEnded = new Semaphore(0);
            Runtime.getRuntime().addShutdownHook(new Thread(mainHasEnded::acquireUninterruptibly));
            try (Highlander highlander = Highlander.connect(args[0])) {
                CountDownLatch stops = new CountDownLatch(1);
                Semaphore runs = new Semaphore(0);
                highlander.schedule("report", Schedule.oncePerTerm(), run -> {
                    runs.release();
                    stops.await();
                    throw new IllegalStateException("account 4711");
                });
                runs.acquire();
                Singleton relay = highlander.run("relay", term -> {
                    term.onStop(why -> stops.countDown());
                    System.out.println("running");
                    new CountDownLatch(1).await();
                });
                System.out.println(relay.await().kind());
            } catch (RuntimeException e) {
                System.out.println(e);
            } finally {
                System.out.println("closed");
                mainHasEnded.release();
            }
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGTERM")
    void a_main_thread_returns_normally_at_sigterm_and_an_error_in_the_grace_is_printed(
            @TempDir Path directory, @TempDir Path logs) throws Exception {
        List<String> command = new ArrayList<>(ShutdownOfTheJvmTest.java(Application.class));
        command.add(directory.toUri().toString());
        Process jvm = new ProcessBuilder(command)
                .redirectError(logs.resolve("err").toFile())
                .start();
        try (BufferedReader output = jvm.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.readLine()).isEqualTo("running");

            jvm.toHandle().destroy(); // Process.destroy would close the output

            assertThat(output.lines()).containsExactly("STOPPED", "closed");
            assertThat(jvm.waitFor()).isEqualTo(143);
            assertThat(logs.resolve("err")).content().contains("highlander: ", "account 4711");
        } finally {
            jvm.destroyForcibly();
        }
    }
}
