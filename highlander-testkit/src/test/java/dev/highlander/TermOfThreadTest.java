package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.internal.thread.OwnedThreads;
import dev.highlander.job.Run;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A thread finds its term without a search, unless an application's own child says that it owns that thread. */
class TermOfThreadTest {
    private final FakeLocks locks =
            FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();
    private final Highlander node = Highlander.with(locks);

    @AfterEach
    void close() {
        node.close();
        locks.close();
    }

    @Test
    void a_thread_is_searched_for_only_while_a_run_has_adopted_it() throws Exception {
        CompletableFuture<Run> running = new CompletableFuture<>();
        CountDownLatch done = new CountDownLatch(1);
        node.schedule("report", Schedule.oncePerTerm(), run -> {
            running.complete(run);
            done.await();
        });
        Run run = running.get(2, TimeUnit.MINUTES);

        Subscription adopted = run.adoptThread();
        assertThat(Term.current()).containsSame(run.term());
        adopted.close();

        assertThat(OwnedThreads.markOf(Thread.currentThread())).isNull();
        assertThat(Term.current()).isEmpty();
        done.countDown();
    }

    @Test
    void a_thread_factory_sees_the_term_before_the_task_begins() throws Exception {
        CompletableFuture<Optional<Term>> seen = new CompletableFuture<>();

        node.start(node.task("relay", term -> new CountDownLatch(1).await())
                .threads(task -> new Thread(() -> {
                    seen.complete(Term.current());
                    task.run();
                })));

        assertThat(seen.get(2, TimeUnit.MINUTES)).isPresent();
    }

    @Test
    void an_applications_own_child_may_own_any_thread() {
        ExecutorService own = Executors.newSingleThreadExecutor(work -> new Thread(work, "of the own child"));
        CompletableFuture<Exit> ended = new CompletableFuture<>();
        Child child = new Child() {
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
                own.shutdown();
                ended.complete(Exit.stopped());
            }

            @Override
            public boolean owns(Thread thread) {
                return thread.getName().equals("of the own child");
            }
        };

        node.start(ChildSpec.of("own", () -> child));

        await().atMost(2, TimeUnit.MINUTES)
                .until(() -> own.submit(Term::current).get().isPresent());
        assertThat(Term.current()).isEmpty();
    }
}
