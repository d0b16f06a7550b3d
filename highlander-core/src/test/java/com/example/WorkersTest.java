package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.TermTask;
import dev.highlander.internal.lifeline.Await;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.Supervisor;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.client.Client;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Singletons that use other threads. This test is not in Highlander's packages, because only an application's own waits get a warning. */
@Timeout(120)
class WorkersTest {
    private static final Logger LOG = Logger.getLogger("dev.highlander");
    private static final AtomicInteger KEYS = new AtomicInteger();

    private final String key = "workers-" + KEYS.incrementAndGet() + "-of";
    private final ExecutorService pool = Executors.newFixedThreadPool(2);
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final StreamHandler handler = new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord line) {
            if (line.getLevel().equals(Level.WARNING) && line.getMessage().matches(key + " .*Term\\.forEach.*")) {
                warnings.add(line.getMessage());
            }
        }
    };
    private Locks locks;
    private Highlander node;

    @BeforeEach
    void open(@TempDir Path directory) {
        LOG.addHandler(handler);
        locks = LocalLocks.builder().directory(directory).open();
        node = Highlander.with(locks).withoutShutdownHook();
    }

    @AfterEach
    void close() {
        pool.shutdownNow();
        locks.close();
        LOG.removeHandler(handler);
    }

    private Singleton start(String kind, TermTask task) {
        return node.start(
                switch (kind) {
                    case "loop" -> node.task(key, task);
                    case "tree" ->
                        node.tree(key, term -> Supervisor.oneForOne(ChildSpec.task("a", () -> task.run(term))));
                    default ->
                        node.jobs(key, JobSpec.of(key, Schedule.oncePerTerm(), run -> task.run(run.term())))
                                .shutdown(Shutdown.kill());
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"loop", "tree", "job"})
    void the_items_of_forEach_stop_before_the_singleton_does(String kind) throws Exception {
        CountDownLatch running = new CountDownLatch(2);
        List<Integer> ended = new CopyOnWriteArrayList<>();
        Singleton singleton = start(
                kind,
                term -> term.forEach(List.of(1, 2, 3, 4), pool, 2, item -> {
                    assertThat(Term.current()).containsSame(term);
                    try {
                        running.countDown();
                        new CountDownLatch(1).await();
                    } finally {
                        ended.add(item);
                    }
                }));
        running.await();

        singleton.close();

        assertThat(ended).containsExactlyInAnyOrder(1, 2);
        assertThat(warnings).isEmpty();
    }

    @Test
    void an_item_may_close_its_own_singleton() throws Exception {
        CompletableFuture<Singleton> self = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();

        self.complete(start(
                "loop",
                term -> term.forEach(List.of(1), pool, 1, item -> {
                    self.join().close();
                    closed.complete(null);
                })));

        closed.get();
        self.join().close();
    }

    @ParameterizedTest
    @CsvSource({
        "job, future, 1",
        "job, completable, 1",
        "job, latch, 1",
        "job, invokeAll, 1",
        "job, queue, 0",
        "job, library, 0",
        "loop, future, 1",
        "loop, invokeAll, 1",
        "tree, future, 1",
        "loop, completable, 0",
        "loop, latch, 0",
        "loop, library, 0"
    })
    void an_interrupt_of_a_wait_for_other_threads_is_reported_once(String kind, String wait, int count)
            throws Exception {
        for (int i = 0; i < 2; i++) {
            CompletableFuture<Thread> waiter = new CompletableFuture<>();
            Singleton singleton = start(kind, term -> {
                waiter.complete(Thread.currentThread());
                waitIn(wait);
            });
            Thread thread = waiter.get();
            Await.until(() -> LockSupport.getBlocker(thread) != null && thread.getState() == Thread.State.WAITING);
            singleton.close();
        }

        Await.until(() -> warnings.size() >= count);
        assertThat(warnings).hasSize(count).allMatch(line -> line.contains("WorkersTest.waitIn"));
    }

    private void waitIn(String wait) throws Exception {
        Callable<Object> endless = new LinkedBlockingQueue<>()::take;
        switch (wait) {
            case "future" -> new FutureTask<>(endless).get();
            case "completable" -> new CompletableFuture<>().get();
            case "latch" -> new CountDownLatch(1).await();
            case "invokeAll" -> pool.invokeAll(List.of(endless));
            case "queue" -> endless.call();
            default -> Client.call();
        }
    }
}
