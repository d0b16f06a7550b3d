package dev.highlander.internal.supervisor;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Time;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ServiceChildTest {
    /** What the service's stop does. */
    private interface Stop {
        void run() throws Exception;
    }

    private final List<String> log = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Object> death = new CompletableFuture<>();
    private final CountDownLatch never = new CountDownLatch(1);

    private final class Scripted implements Service<String> {
        private final Stop stop;
        private final Function<String, CompletionStage<?>> ended;

        Scripted(Stop stop) {
            this(stop, null);
        }

        Scripted(Stop stop, Function<String, CompletionStage<?>> ended) {
            this.stop = stop;
            this.ended = ended;
        }

        @Override
        public String start() {
            log.add("start");
            return "it";
        }

        @Override
        public void stop(String started, StopReason why) throws Exception {
            log.add("stop " + started + " " + why);
            stop.run();
        }

        @Override
        public CompletionStage<?> ended(String started) {
            return ended == null ? death : ended.apply(started);
        }
    }

    @Test
    void one_for_whose_stop_there_was_no_thread_is_stopped_by_its_kill() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        Child child = ServiceChild.start("it", new Scripted(() -> {}), Time.system(), work -> new Thread(work) {
            @Override
            public synchronized void start() {
                if (asked.getAndIncrement() == 0) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                super.start();
            }
        });
        assertThatThrownBy(() -> child.stop(StopReason.SHUTDOWN, 0)).isInstanceOf(OutOfMemoryError.class);

        child.kill(StopReason.SHUTDOWN);

        assertThat(child.ended().toCompletableFuture().get(120, SECONDS).isFailure())
                .isFalse();
        assertThat(log).containsExactly("start", "stop it SHUTDOWN");
    }

    @Test
    void a_service_ends_when_its_stop_has_returned() throws Exception {
        CountDownLatch mayReturn = new CountDownLatch(1);
        Child child = start(new Scripted(mayReturn::await));
        child.stop(StopReason.YIELDED, Long.MAX_VALUE);
        child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        assertThat(child.ended().toCompletableFuture()).isNotDone();
        mayReturn.countDown();
        assertThat(end(child)).isEqualTo(Exit.stopped());
        assertThat(log).as("stopped once, for the first reason").containsExactly("start", "stop it YIELDED");
    }

    @Test
    void a_failed_start_is_the_callers_to_know() {
        assertThatThrownBy(() -> ChildSpec.service("service", () -> {
                            throw new IllegalStateException("no port");
                        })
                        .start()
                        .start())
                .hasMessage("no port");
    }

    @Test
    void a_stop_that_throws_has_stopped_it_and_the_cause_is_kept() throws Exception {
        IllegalStateException thrown = new IllegalStateException("half closed");
        Child child = start(new Scripted(() -> {
            throw thrown;
        }));
        child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        assertThat(end(child)).isEqualTo(Exit.stopped().because(thrown));
    }

    @Test
    void what_died_by_itself_is_stopped_before_it_counts_as_ended() throws Exception {
        CountDownLatch mayReturn = new CountDownLatch(1);
        Child child = start(new Scripted(mayReturn::await));
        death.complete(null);
        assertThat(child.ended().toCompletableFuture()).isNotDone();
        mayReturn.countDown();
        assertThat(end(child)).isEqualTo(Exit.completed());
    }

    @Test
    void what_it_died_of_is_kept_even_if_its_stop_throws_too() throws Exception {
        IllegalStateException cause = new IllegalStateException("disk full");
        Child child = start(new Scripted(() -> {
            throw new IllegalStateException("cannot flush");
        }));
        death.completeExceptionally(cause);
        assertThat(end(child)).isEqualTo(Exit.failed(cause));
    }

    @Test
    void asked_to_stop_after_it_died_it_is_not_stopped_twice() throws Exception {
        CountDownLatch mayReturn = new CountDownLatch(1);
        Child child = start(new Scripted(mayReturn::await));
        death.complete(null);
        child.stop(StopReason.LOST, Long.MAX_VALUE);
        mayReturn.countDown();
        assertThat(end(child)).isEqualTo(Exit.completed());
        assertThat(log).hasSize(2);
    }

    @Test
    void a_kill_interrupts_the_stop() throws Exception {
        CountDownLatch interrupted = new CountDownLatch(1);
        Child child = start(new Scripted(() -> {
            try {
                never.await();
            } catch (InterruptedException e) {
                interrupted.countDown(); // and closes hard
            }
        }));
        child.stop(StopReason.SHUTDOWN, 0);
        child.kill(StopReason.SHUTDOWN);
        assertThat(interrupted.await(120, SECONDS)).isTrue();
        assertThat(end(child)).isEqualTo(Exit.stopped());
    }

    @Test
    void a_stop_that_a_kill_breaks_off_has_not_stopped_it() throws Exception {
        CompletableFuture<Thread> stopper = new CompletableFuture<>();
        Child child = start(new Scripted(() -> {
            stopper.complete(Thread.currentThread());
            never.await();
        }));
        child.stop(StopReason.SHUTDOWN, 0);
        assertThat(child.owns(stopper.get(120, SECONDS))).isTrue();
        assertThat(child.owns(Thread.currentThread())).isFalse();
        child.kill(StopReason.SHUTDOWN);
        stopper.get().join(20_000);
        assertThat(stopper.get().isAlive()).isFalse();
        assertThat(child.ended().toCompletableFuture()).isNotDone();
    }

    @Test
    void a_kill_without_a_stop_stops_it() throws Exception {
        Child child = start(new Scripted(() -> {}));
        child.kill(StopReason.LOST);
        assertThat(end(child)).isEqualTo(Exit.stopped());
        assertThat(log).containsExactly("start", "stop it LOST");
    }

    @Test
    void one_that_cannot_tell_of_its_end_is_stopped_and_has_failed() throws Exception {
        IllegalStateException thrown = new IllegalStateException("a bug");
        Child thrower = start(new Scripted(() -> {}, started -> {
            throw thrown;
        }));
        assertThat(end(thrower)).isEqualTo(Exit.failed(thrown));
        Child nothing = start(new Scripted(() -> {}, started -> null));
        assertThat(end(nothing).kind()).isEqualTo(Exit.Kind.FAILED);
        assertThat(log).containsExactly("start", "stop it SHUTDOWN", "start", "stop it SHUTDOWN");
    }

    @Test
    void a_service_lives_until_it_is_stopped() throws Exception {
        Child child = ChildSpec.service("service", () -> () -> log.add("closed"))
                .start()
                .start();
        assertThat(child.ended().toCompletableFuture()).isNotDone();
        child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        assertThat(end(child)).isEqualTo(Exit.stopped());
        assertThat(log).containsExactly("closed");
    }

    @Test
    void a_service_is_made_from_an_argument() throws Exception {
        Child child = ChildSpec.service("service", 8080, port -> () -> log.add("closed " + port))
                .start()
                .start();
        child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        assertThat(end(child)).isEqualTo(Exit.stopped());
        assertThat(log).containsExactly("closed 8080");
    }

    private static Child start(Service<String> service) throws Exception {
        return ChildSpec.service("service", service).start().start();
    }

    private static Exit end(Child child) throws Exception {
        return child.ended().toCompletableFuture().get(120, SECONDS);
    }
}
