package dev.highlander;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link Term#forEach} on a term that an application has implemented itself. */
@Timeout(120)
class ForEachTest {
    private final OwnTerm term = new OwnTerm();
    private final List<ExecutorService> pools = new ArrayList<>();
    private final Queue<Integer> begun = new ConcurrentLinkedQueue<>();

    enum Kind {
        FIXED,
        SINGLE,
        CACHED,
        FORK_JOIN,
        VIRTUAL,
        DIRECT,
        FULL_AND_REFUSING,
        FULL_AND_RUNNING_ON_CALLER,
        BLOCKING
    }

    private Executor executor(Kind kind) {
        return switch (kind) {
            case FIXED -> fixed(4);
            case SINGLE -> fixed(1);
            case CACHED -> closedLater(Executors.newCachedThreadPool());
            case FORK_JOIN -> closedLater(new ForkJoinPool(4));
            case VIRTUAL -> closedLater(Executors.newVirtualThreadPerTaskExecutor());
            case DIRECT -> Runnable::run;
            case FULL_AND_REFUSING -> pool(2, new ArrayBlockingQueue<>(1), new ThreadPoolExecutor.AbortPolicy());
            case FULL_AND_RUNNING_ON_CALLER ->
                pool(2, new SynchronousQueue<>(), new ThreadPoolExecutor.CallerRunsPolicy());
            case BLOCKING ->
                pool(2, new SynchronousQueue<>(), (task, pool) -> {
                    try {
                        pool.getQueue().put(task);
                    } catch (InterruptedException e) {
                        throw new RejectedExecutionException(e);
                    }
                });
        };
    }

    private ThreadPoolExecutor fixed(int threads) {
        return pool(threads, new LinkedBlockingQueue<>(), new ThreadPoolExecutor.AbortPolicy());
    }

    private ThreadPoolExecutor pool(int threads, BlockingQueue<Runnable> queue, RejectedExecutionHandler whenFull) {
        return closedLater(new ThreadPoolExecutor(threads, threads, 0, MINUTES, queue, whenFull));
    }

    private <P extends ExecutorService> P closedLater(P pool) {
        pools.add(pool);
        return pool;
    }

    @AfterEach
    void closePools() throws InterruptedException {
        Thread.interrupted();
        for (ExecutorService pool : pools) {
            pool.shutdown();
            assertThat(pool.awaitTermination(1, MINUTES)).isTrue();
        }
    }

    private static List<Integer> items(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    @SuppressWarnings("UnnecessaryLambda") // the tests need an Iterable
    private static Iterable<Integer> endless() {
        return () -> Stream.iterate(0, last -> last + 1).iterator();
    }

    /** A call on a thread of its own. Its result is what it has thrown, or null. */
    private final class Call {
        final CompletableFuture<Throwable> result = new CompletableFuture<>();
        final Thread thread;
        volatile boolean staysInterrupted;

        Call(Iterable<Integer> items, Executor executor, int maxParallel, ItemTask<Integer, Exception> task) {
            thread = new Thread(() -> {
                try {
                    term.forEach(items, executor, maxParallel, task);
                    result.complete(null);
                } catch (Throwable t) {
                    staysInterrupted = Thread.interrupted();
                    result.complete(t);
                }
            });
            thread.start();
        }
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("ThreadPriorityCheck") // a yield only makes an overlap likelier
    void each_item_runs_once_under_the_term_and_within_the_limit(Kind kind) throws Exception {
        AtomicInteger running = new AtomicInteger();

        term.forEach(items(200), executor(kind), 3, item -> {
            assertThat(running.incrementAndGet()).isLessThanOrEqualTo(3);
            assertThat(Term.current()).containsSame(term);
            begun.add(item);
            Thread.yield();
            running.decrementAndGet();
        });

        assertThat(begun.stream().sorted()).isEqualTo(items(200));
        assertThat(Term.current()).isEmpty();
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource
    void no_item_runs_after_a_call_that_is_interrupted_at_a_random_moment(Kind kind) throws Exception {
        Executor executor = executor(kind);
        Queue<String> faults = new ConcurrentLinkedQueue<>();
        for (int seed = 0; seed < Integer.getInteger("seeds", 150); seed++) {
            String name = "seed " + seed;
            Random random = new Random(seed);
            int[] nanos = random.ints(40, 0, 200_000).toArray();
            int failing = random.nextInt(4 * nanos.length);
            AtomicInteger succeeded = new AtomicInteger();
            CompletableFuture<Call> self = new CompletableFuture<>();
            AtomicBoolean isInterruptSent = new AtomicBoolean();
            AtomicInteger begunAfterInterrupt = new AtomicInteger();
            int maxParallel = 1 + random.nextInt(8);
            Executor checked = task -> executor.execute(() -> {
                task.run();
                Call owner = self.join();
                if (Term.current().isPresent() || (Thread.currentThread() != owner.thread && Thread.interrupted())) {
                    faults.add(name + ": the thread has kept the term or the interrupt");
                }
            });
            Call call = new Call(items(nanos.length), checked, maxParallel, item -> {
                if (isInterruptSent.get() && begunAfterInterrupt.incrementAndGet() > maxParallel) {
                    faults.add(name + ": an item was taken after the interrupt");
                }
                for (long end = System.nanoTime() + nanos[item]; System.nanoTime() < end; ) {
                    Thread.onSpinWait(); // ignores interrupts
                }
                if (self.join().result.isDone()) {
                    faults.add(name + ": an item runs after the call");
                }
                if (item == failing) {
                    throw new IOException();
                }
                succeeded.incrementAndGet();
            });
            self.complete(call);
            LockSupport.parkNanos(random.nextInt(4_000_000));
            call.thread.interrupt();
            isInterruptSent.set(true);

            Throwable thrown = call.result.get();
            if (thrown == null) {
                assertThat(succeeded).as(name).hasValue(nanos.length);
            } else {
                assertThat(thrown).as(name).isInstanceOfAny(InterruptedException.class, IOException.class);
            }
        }
        closePools();
        assertThat(faults).isEmpty();
    }

    @Test
    void each_interrupt_reaches_the_running_items_and_the_call_waits_for_them() throws Exception {
        Semaphore events = new Semaphore(0);
        CountDownLatch end = new CountDownLatch(1);
        Call call = new Call(endless(), fixed(4), 2, item -> {
            begun.add(item);
            while (end.getCount() > 0) {
                events.release();
                try {
                    end.await();
                } catch (InterruptedException ignored) {
                    // The item goes on.
                }
            }
        });
        for (int i = 0; i < 2; i++) {
            events.acquire(2);
            call.thread.interrupt();
        }
        events.acquire(2);
        assertThat(call.result).isNotDone();

        end.countDown();

        assertThat(call.result.get()).isInstanceOf(InterruptedException.class);
        assertThat(begun).containsExactlyInAnyOrder(0, 1);
    }

    @Test
    void a_failure_that_an_interrupt_follows_has_the_later_ones_suppressed_and_keeps_the_interrupt() throws Exception {
        IOException first = new IOException();
        CountDownLatch secondRuns = new CountDownLatch(1);
        Semaphore endedTasks = new Semaphore(0);
        Executor pool = fixed(2);
        Executor watched = task -> pool.execute(() -> {
            task.run();
            endedTasks.release();
        });
        Call call = new Call(endless(), watched, 2, item -> {
            begun.add(item);
            if (item == 0) {
                secondRuns.await();
                throw first;
            }
            secondRuns.countDown();
            new CountDownLatch(1).await();
        });
        endedTasks.acquire();

        call.thread.interrupt();

        assertThat(call.result.get()).isSameAs(first);
        assertThat(first.getSuppressed()).singleElement().isInstanceOf(InterruptedException.class);
        assertThat(call.staysInterrupted).isTrue();
        assertThat(begun).hasSize(2);
    }

    @Test
    void the_compiler_knows_the_checked_exception_of_the_items() throws InterruptedException {
        try {
            term.forEach(Arrays.asList((String) null), fixed(1), 1, item -> {
                throw new IOException("of " + item);
            });
            throw new AssertionError();
        } catch (IOException e) {
            assertThat(e).hasMessage("of null");
        }
    }

    @Test
    void no_item_begins_after_the_end_of_the_term_or_a_kill() {
        assertThatThrownBy(() -> term.forEach(endless(), fixed(2), 1, item -> term.isHeld = !begun.add(item)))
                .isInstanceOf(NotHeldException.class);
        term.isHeld = true;
        assertThatThrownBy(() -> term.forEach(endless(), fixed(2), 1, item -> term.isKilled = begun.add(item)))
                .isInstanceOf(InterruptedException.class);

        assertThat(begun).containsExactly(0, 0);
    }

    @Test
    void the_call_does_not_wait_for_queued_tasks_and_they_run_nothing_later() throws Exception {
        BlockingQueue<Runnable> queued = new LinkedBlockingQueue<>();
        Call call = new Call(endless(), queued::add, 2, begun::add);
        Runnable task = queued.take();

        term.isHeld = false;

        assertThat(call.result.get()).isInstanceOf(NotHeldException.class);
        term.isHeld = true;
        task.run();
        assertThat(begun).isEmpty();
    }

    @Test
    @SuppressWarnings("StreamToIterable") // the items must be read only once
    void only_the_caller_reads_the_items_and_stays_close_to_them() throws Exception {
        Thread caller = Thread.currentThread();
        AtomicInteger ended = new AtomicInteger();
        ThreadPoolExecutor pool = fixed(2);
        Stream<Integer> read = IntStream.range(0, 10_000).boxed().peek(item -> {
            assertThat(Thread.currentThread() == caller && item - ended.get() <= 2 * 8)
                    .isTrue();
            assertThat(pool.getQueue().size()).isLessThan(100);
        });

        term.forEach(read::iterator, pool, 8, item -> ended.incrementAndGet());

        assertThat(ended).hasValue(10_000);
    }

    @Test
    @SuppressWarnings("StreamToIterable") // the items must be read only once
    void a_failure_of_the_iterator_waits_for_the_running_items() throws Exception {
        CompletableFuture<Void> runs = new CompletableFuture<>();
        CompletableFuture<Void> end = new CompletableFuture<>();
        IllegalStateException broken = new IllegalStateException(new InterruptedException());
        Stream<Integer> read = Stream.iterate(0, last -> {
            runs.join();
            throw broken;
        });
        CountDownLatch interrupted = new CountDownLatch(1);
        Call call = new Call(read::iterator, fixed(2), 2, item -> {
            runs.complete(null);
            try {
                new CountDownLatch(1).await();
            } finally {
                interrupted.countDown();
                end.join();
            }
        });
        interrupted.await();
        assertThat(call.result).isNotDone();

        end.complete(null);

        assertThat(call.result.get()).isSameAs(broken);
    }

    @Test
    void nested_calls_on_one_executor_do_not_deadlock() throws Exception {
        Executor pool = fixed(2);

        term.forEach(items(10), pool, 2, outer -> {
            term.forEach(items(10), pool, 2, inner -> begun.add(10 * outer + inner));
            assertThat(Term.current()).containsSame(term);
        });

        assertThat(begun.stream().sorted()).isEqualTo(items(100));
        assertThat(CompletableFuture.supplyAsync(Term::current, pool).get()).isEqualTo(Optional.empty());
    }

    @Tag("thorough")
    @Test
    void tasks_that_are_dropped_in_silence_are_offered_again() throws Exception {
        AtomicInteger offers = new AtomicInteger();
        Executor pool = fixed(2);
        Executor dropping = task -> {
            if (offers.incrementAndGet() > 2) {
                pool.execute(task);
            }
        };

        term.forEach(items(10), dropping, 2, begun::add);

        assertThat(begun.stream().sorted()).isEqualTo(items(10));
    }

    @Tag("thorough")
    @Test
    @Timeout(300)
    void a_minute_without_an_item_gets_a_warning_and_the_call_goes_on() throws Exception {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Executor droppingUntilWarned = task -> {
            if (warnings.stream().anyMatch(line -> line.contains("has begun no item for a minute"))) {
                task.run();
            }
        };
        Logger log = Logger.getLogger("dev.highlander");
        log.setFilter(line -> line.getLevel().equals(Level.WARNING) && warnings.add(line.getMessage()));
        try {
            term.forEach(items(10), droppingUntilWarned, 2, begun::add);
        } finally {
            log.setFilter(null);
        }

        assertThat(begun).containsExactlyElementsOf(items(10));
    }

    @Tag("thorough")
    @Test
    void an_executor_that_is_shut_down_is_an_error_even_if_it_refuses_nothing() throws Exception {
        ExecutorService refusing = closedLater(Executors.newSingleThreadExecutor());
        ExecutorService silent = pool(1, new SynchronousQueue<>(), new ThreadPoolExecutor.CallerRunsPolicy());
        closePools();
        ExecutorService emptied = fixed(1);
        CountDownLatch offered = new CountDownLatch(1);
        var _ = emptied.submit(() -> new CountDownLatch(1).await(1, MINUTES));
        Executor watched = task -> {
            emptied.execute(task);
            offered.countDown();
        };
        List<Call> calls = Stream.of(refusing, silent, watched)
                .map(each -> new Call(items(10), each, 1, begun::add))
                .toList();
        offered.await();

        assertThat(emptied.shutdownNow()).isNotEmpty();

        for (Call call : calls) {
            assertThat(call.result.get()).isInstanceOf(RejectedExecutionException.class);
        }
        assertThat(begun).isEmpty();
    }

    @Test
    void a_limit_below_one_is_refused() {
        assertThatIllegalArgumentException().isThrownBy(() -> term.forEach(items(1), Runnable::run, 0, begun::add));
    }

    private static final class OwnTerm implements Term {
        volatile boolean isHeld = true;
        volatile boolean isKilled;

        @Override
        public Key key() {
            return Key.of("orders");
        }

        @Override
        public String node() {
            return "test";
        }

        @Override
        public long token() {
            return 1;
        }

        @Override
        public Instant since() {
            return Instant.EPOCH;
        }

        @Override
        public boolean isHeld() {
            return isHeld;
        }

        @Override
        public boolean isKilled() {
            return isKilled;
        }

        @Override
        public Duration remaining() {
            return Duration.ZERO;
        }

        @Override
        public void ensureHeld(Duration atLeast) {
            if (!isHeld) {
                throw new NotHeldException("The term has ended.");
            }
        }

        @Override
        public void progress() {}

        @Override
        public Subscription onStop(Consumer<StopReason> hook) {
            throw new UnsupportedOperationException();
        }
    }
}
