package dev.highlander.internal.supervisor;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Start;
import dev.highlander.supervisor.StopReason;
import dev.highlander.supervisor.Task;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TaskChildTest {
    private final CountDownLatch never = new CountDownLatch(1);

    @Test
    void a_task_that_returns_has_completed() throws Exception {
        assertThat(end(start(() -> {}))).isEqualTo(Exit.completed());
    }

    @Test
    void a_task_that_throws_has_failed_whatever_it_throws() throws Exception {
        for (Throwable thrown :
                new Throwable[] {new Exception("a"), new AssertionError("b"), new InterruptedException()}) {
            Exit exit = end(start(() -> TaskChildTest.<Exception>sneak(thrown)));
            assertThat(exit).isEqualTo(Exit.failed(thrown));
        }
    }

    @Test
    void a_stop_interrupts_it() throws Exception {
        Child child = start(never::await);
        child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        assertThat(end(child)).isEqualTo(Exit.stopped());
    }

    @Test
    void what_it_throws_when_asked_to_stop_is_no_failure() throws Exception {
        Child child = start(() -> {
            try {
                never.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException("gave up", e);
            }
        });
        child.stop(StopReason.LOST, 0);
        assertThat(end(child).isFailure()).isFalse();
        assertThat(end(child).cause().orElseThrow()).as("yet it is not lost").hasMessage("gave up");
    }

    @Test
    void a_task_has_not_ended_while_it_swallows_its_stop_and_the_kill_interrupts_it_again() throws Exception {
        AtomicInteger interrupts = new AtomicInteger();
        CountDownLatch swallowed = new CountDownLatch(1);
        Child child = start(() -> {
            while (interrupts.get() < 2) {
                try {
                    never.await();
                } catch (InterruptedException e) {
                    interrupts.incrementAndGet();
                    swallowed.countDown();
                }
            }
        });
        child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        assertThat(swallowed.await(120, SECONDS)).isTrue();
        assertThat(child.ended().toCompletableFuture()).isNotDone();
        child.kill(StopReason.SHUTDOWN);
        assertThat(end(child)).isEqualTo(Exit.stopped());
    }

    @Test
    void stopped_after_its_end_it_stays_as_it_ended() throws Exception {
        Child child = start(() -> {});
        end(child);
        child.stop(StopReason.SHUTDOWN, 0);
        child.kill(StopReason.SHUTDOWN);
        assertThat(end(child)).isEqualTo(Exit.completed());
    }

    @Test
    void a_task_owns_its_thread_and_no_other() throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        Child child = start(() -> {
            thread.complete(Thread.currentThread());
            never.await();
        });
        assertThat(child.owns(thread.get(120, SECONDS))).isTrue();
        assertThat(child.owns(Thread.currentThread())).isFalse();
        assertThat(child.children()).isEmpty();
        child.stop(StopReason.SHUTDOWN, 0);
        end(child);
    }

    @Test
    void a_task_runs_on_a_daemon_thread_of_its_name() throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        end(start(() -> thread.complete(Thread.currentThread())));
        assertThat(thread.get().getName()).isEqualTo("task");
        assertThat(thread.get().isDaemon()).isTrue();
    }

    @Test
    void a_task_runs_on_the_thread_that_is_given() throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        ThreadFactory mine = work -> new Thread(work, "mine");
        end(ChildSpec.task("task", mine, () -> thread.complete(Thread.currentThread()))
                .start()
                .start());
        assertThat(thread.get().getName()).isEqualTo("mine");
    }

    @Test
    void a_factory_that_makes_no_thread_is_named() {
        assertThatIllegalStateException()
                .isThrownBy(() -> TaskChild.start(() -> {}, work -> null))
                .withMessageContainingAll("thread factory", "null");
    }

    @Test
    void each_start_makes_another_child() throws Exception {
        Start recipe = ChildSpec.task("task", () -> {}).start();
        assertThat(recipe.start()).isNotSameAs(recipe.start());
    }

    private static Child start(Task task) throws Exception {
        return ChildSpec.task("task", task).start().start();
    }

    private static Exit end(Child child) throws Exception {
        return child.ended().toCompletableFuture().get(120, SECONDS);
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <T extends Throwable> void sneak(Throwable thrown) throws T {
        throw (T) thrown;
    }
}
