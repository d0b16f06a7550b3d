package dev.highlander.testkit;

import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * A clock that moves only when a test turns it. It begins at one second, on the first of January 2026.
 *
 * <p>The thread that calls {@link #advance}, {@link #runUntilIdle} or {@link #runUntil} does the work of all agendas,
 * one piece at a time and in the order given. Due timers come first, the earliest first. If work throws, that call
 * throws.
 *
 * <p>Forked work runs in the same way. Children that block need a clock {@linkplain #withThreads() with threads}. A
 * {@linkplain #running() running} clock does all work as it comes, on a thread of its own, so a test can wait as usual.
 * Only its timers wait for the clock to be turned.
 */
public final class ManualTime implements Time, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int CIRCLES = 1_000_000;
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final @Nullable ThreadFactory threads;
    /** Held by the thread that does the work, so that only one piece runs at a time. */
    private final ReentrantLock turning = new ReentrantLock();

    @GuardedBy("this")
    private boolean closed;

    @GuardedBy("this")
    private @Nullable Throwable failure;

    @GuardedBy("this")
    private final ArrayDeque<Todo> work = new ArrayDeque<>();

    @GuardedBy("this")
    private final PriorityQueue<Due> timers =
            new PriorityQueue<>(Comparator.comparingLong((Due due) -> due.at).thenComparingLong(due -> due.order));

    @GuardedBy("this")
    private long nanos = 1_000_000_000L;

    @GuardedBy("this")
    private long leap;

    @GuardedBy("this")
    private long steps;

    @GuardedBy("this")
    private long order;

    @GuardedBy("this")
    private @Nullable Thread runner;

    @GuardedBy("this")
    private @Nullable ManualAgenda current;

    private ManualTime(@Nullable ThreadFactory threads) {
        this.threads = threads;
    }

    /** Makes a clock whose forked work runs on the thread that turns it. That work must not block. */
    public static ManualTime create() {
        return new ManualTime(null);
    }

    /** Makes a clock whose forked work runs at once, on threads of its own. That work may block. */
    public static ManualTime withThreads() {
        return new ManualTime(Thread::new);
    }

    /**
     * Makes a clock that does work as it comes, on a thread that ends with {@link #close}. Forked work gets threads of
     * its own. Timers that are due later run on the thread that turns the clock.
     */
    public static ManualTime running() {
        return running(Thread::new);
    }

    /** Makes a running clock whose forked work runs on threads from {@code threads}. */
    static ManualTime running(ThreadFactory threads) {
        ManualTime time = new ManualTime(threads);
        Thread worker = new Thread(time::work, "manual-time");
        worker.setDaemon(true);
        worker.start();
        return time;
    }

    @Override
    public synchronized long nanos() {
        return nanos;
    }

    @Override
    public synchronized long leap() {
        return leap;
    }

    @Override
    public synchronized long steps() {
        return steps;
    }

    @Override
    public synchronized Instant instant() {
        return START.plusNanos(nanos - 1_000_000_000L + leap);
    }

    @Override
    public Agenda agenda(String name) {
        return new ManualAgenda(name);
    }

    @Override
    public Fork fork(String name, Runnable task) {
        if (threads != null) {
            Thread thread = threads.newThread(task);
            thread.setName(name);
            thread.setDaemon(true);
            thread.start();
            return thread::interrupt;
        }
        InlineFork fork = new InlineFork(task);
        add(null, fork);
        return fork;
    }

    /**
     * Lets {@code duration} pass. Runs each timer that is due meanwhile at its own instant, and then the remaining
     * work.
     */
    public void advance(Duration duration) {
        turning.lock();
        try {
            long end = Time.plus(nanos(), duration.toNanos());
            runUntilIdle();
            while (step(end)) {
                runUntilIdle();
            }
            synchronized (this) {
                nanos = Math.max(nanos, end); // work may have turned the clock further
            }
            runUntilIdle();
        } finally {
            turning.unlock();
        }
    }

    /** Runs the work that is due now. No time passes. */
    public void runUntilIdle() {
        turning.lock();
        try {
            Todo next = take();
            for (int done = 0; next != null; done++) {
                if (done == CIRCLES) {
                    throw new AssertionError("After " + CIRCLES + " tasks at the same time, " + nanos()
                            + " ns, more are still due. Some task keeps rescheduling itself.");
                }
                run(next);
                next = take();
            }
        } finally {
            turning.unlock();
        }
    }

    /** The loop of a running clock's thread. */
    private void work() {
        while (awaitWork()) {
            try {
                runUntilIdle();
            } catch (Throwable t) {
                synchronized (this) {
                    failure = failure == null ? t : failure;
                }
            }
        }
    }

    /** Waits for work. Returns false once the clock is closed. */
    private synchronized boolean awaitWork() {
        while (!closed && work.isEmpty() && !isTimerDue()) {
            try {
                wait();
            } catch (InterruptedException _) {
                // Only foreign code interrupts this thread. Go on.
            }
        }
        return !closed;
    }

    @GuardedBy("this")
    private boolean isTimerDue() {
        Due due = timers.peek();
        return due != null && due.at <= nanos;
    }

    /**
     * Ends the thread of a {@linkplain #running() running} clock. Does nothing to other clocks. Idempotent.
     *
     * @throws AssertionError if work that this thread did has thrown
     */
    @Override
    public void close() {
        Throwable thrown;
        synchronized (this) {
            closed = true;
            notifyAll();
            thrown = failure;
            failure = null;
        }
        if (thrown != null) {
            throw new AssertionError("A scheduled task threw an exception.", thrown);
        }
    }

    /**
     * Runs the work that is due now, and work that other threads add, until {@code wanted} is true. No time passes.
     *
     * @throws AssertionError if {@code wanted} is still false after twenty real seconds
     */
    public void runUntil(BooleanSupplier wanted) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            runUntilIdle();
            if (wanted.getAsBoolean()) {
                return;
            }
            synchronized (this) {
                if (work.isEmpty()) {
                    if (System.nanoTime() > end) {
                        throw new AssertionError("The awaited condition was not met within " + TIMEOUT + ".");
                    }
                    await();
                }
            }
        }
    }

    /** Waits only a moment, because the condition may become true without any new work. */
    @SuppressWarnings("WaitNotInLoop")
    private void await() {
        try {
            wait(5);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while waiting.", e);
        }
    }

    /** Simulates a suspend of {@code duration}: the wall clock advances, but timers and {@link #nanos()} do not. */
    public void leap(Duration duration) {
        synchronized (this) {
            leap = Time.plus(leap, duration.toNanos());
        }
        runUntilIdle();
    }

    /** Sets the wall clock forward by {@code duration}: a {@linkplain #leap(Duration) leap} without a suspend. */
    public void setForward(Duration duration) {
        synchronized (this) {
            leap = Time.plus(leap, duration.toNanos());
            steps = Time.plus(steps, duration.toNanos());
        }
        runUntilIdle();
    }

    /** Goes to the next timer that is due by {@code end}. */
    private synchronized boolean step(long end) {
        Due due = timers.peek();
        if (due == null || due.at > end) {
            return false;
        }
        nanos = Math.max(nanos, due.at);
        return true;
    }

    private synchronized @Nullable Todo take() {
        if (isTimerDue()) {
            Due due = timers.remove();
            return new Todo(due.agenda, due.task);
        }
        return work.poll();
    }

    private void run(Todo todo) {
        Thread outerRunner;
        ManualAgenda outer;
        synchronized (this) {
            outerRunner = runner;
            outer = current;
            runner = Thread.currentThread();
            current = todo.agenda;
        }
        try {
            todo.task.run();
        } finally {
            synchronized (this) {
                runner = outerRunner;
                current = outer;
            }
        }
    }

    private synchronized void add(@Nullable ManualAgenda agenda, Runnable task) {
        work.add(new Todo(agenda, task));
        notifyAll();
    }

    /** Work that is due now. Forked work has no agenda. */
    private record Todo(@Nullable ManualAgenda agenda, Runnable task) {}

    /** Forked work that runs on the thread that turns the clock. */
    private static final class InlineFork implements Fork, Runnable {
        private final Runnable task;
        private boolean interrupted;
        private @Nullable Thread running;

        InlineFork(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            synchronized (this) {
                running = Thread.currentThread();
                if (interrupted) {
                    running.interrupt();
                }
            }
            try {
                task.run();
            } finally {
                synchronized (this) {
                    running = null;
                    if (interrupted) {
                        Thread.interrupted();
                    }
                }
            }
        }

        @Override
        public synchronized void interrupt() {
            interrupted = true;
            if (running != null) {
                running.interrupt();
            }
        }
    }

    private final class ManualAgenda implements Agenda {
        private final String name;

        @GuardedBy("ManualTime.this")
        private boolean closed;

        ManualAgenda(String name) {
            this.name = name;
        }

        @Override
        public void execute(Runnable task) {
            synchronized (ManualTime.this) {
                if (!closed) {
                    add(this, task);
                }
            }
        }

        @Override
        public Timer at(long at, Runnable task) {
            synchronized (ManualTime.this) {
                Due due = new Due(at, order++, this, task);
                if (!closed) {
                    timers.add(due);
                    ManualTime.this.notifyAll();
                }
                return due;
            }
        }

        @Override
        public boolean isCurrent() {
            synchronized (ManualTime.this) {
                return current == this && runner == Thread.currentThread();
            }
        }

        @Override
        public void close() {
            synchronized (ManualTime.this) {
                closed = true;
                work.removeIf(todo -> todo.agenda == this);
                timers.removeIf(due -> due.agenda == this);
            }
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** Work that waits for its time. */
    private final class Due implements Agenda.Timer {
        private final long at;
        private final long order;
        private final ManualAgenda agenda;
        private final Runnable task;

        Due(long at, long order, ManualAgenda agenda, Runnable task) {
            this.at = at;
            this.order = order;
            this.agenda = agenda;
            this.task = task;
        }

        @Override
        public void cancel() {
            synchronized (ManualTime.this) {
                timers.remove(this);
            }
        }
    }
}
