package dev.highlander.internal.parallel;

import dev.highlander.ItemTask;
import dev.highlander.Term;
import dev.highlander.internal.log.LastingLog;
import dev.highlander.internal.thread.Interrupts;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.Task;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link Term#forEach}. The caller reads items into a short queue, and offers tasks to the executor. A task that begins becomes
 * a <em>worker</em>, which runs items until that queue is empty. So a task owns no item, and it does not matter if the executor drops it,
 * or begins it after the call has ended. A worker never waits for the caller, which may be blocked in {@link Executor#execute}.
 */
public final class ParallelItems {
    private static final int MAX_READ_AHEAD = 256;
    private static final int MAX_REFUSALS = 50;
    private static final long POLL_NANOS = 20_000_000L;
    private static final long FIRST_STALL_NANOS = 1_000_000_000L;
    private static final long WARNING_STALL_NANOS = 32 * FIRST_STALL_NANOS;

    private static final String REFUSED =
            "The executor of Term.forEach takes no item, because it is full or shut down. Give it more threads or a longer queue, and shut it down only after the singleton.";

    /** The call for which the current thread is a worker. */
    private static final ThreadLocal<@Nullable ParallelItems> WORKS_FOR = new ThreadLocal<>();

    private enum Step {
        READ,
        OFFER,
        WAIT,
        END
    }

    private final Thread caller = Thread.currentThread();
    private final Thread origin = originOfCurrentThread();
    private final Time time = Time.system();
    private final Term term;
    private final Executor executor;
    private final int maxParallel;
    private final Function<Term, Subscription> lend;

    @GuardedBy("this")
    private final Queue<Task> waiting = new ArrayDeque<>();

    @GuardedBy("this")
    private final Set<Thread> workers = new HashSet<>();

    /** The tasks that are believed to be in the executor's queue. */
    @GuardedBy("this")
    private int offered;

    /** Once this is set, no item begins. */
    @GuardedBy("this")
    private @Nullable Throwable failure;

    @GuardedBy("this")
    private boolean isInterrupted;

    /** Since when items wait without a worker, and for how long they may before their tasks count as dropped. */
    @GuardedBy("this")
    private long stalledSince = time.nanos();

    @GuardedBy("this")
    private long maxStallNanos = FIRST_STALL_NANOS;

    /** The refusals since the last worker. They are counted and not timed, so that a pause of the process causes no failure. */
    @GuardedBy("this")
    private int refusals;

    @GuardedBy("this")
    private long offerAt = time.nanos();

    /** {@code lend} gives a term to the current thread, until its result is closed. */
    public ParallelItems(Term term, Executor executor, int maxParallel, Function<Term, Subscription> lend) {
        if (maxParallel < 1) {
            throw new IllegalArgumentException(
                    "A maxParallel of " + maxParallel + " would let no item run. Use 1 or more.");
        }
        this.term = term;
        this.executor = executor;
        this.maxParallel = maxParallel;
        this.lend = lend;
    }

    /** In an item, the thread that has made the outermost call. Elsewhere, the current thread. */
    public static Thread originOfCurrentThread() {
        ParallelItems call = WORKS_FOR.get();
        return call != null ? call.origin : Thread.currentThread();
    }

    public <T, E extends Exception> void run(Iterator<? extends T> items, ItemTask<? super T, E> task)
            throws E, InterruptedException {
        // The outer call may occupy every thread of the executor, and so a nested one would wait for ever.
        ParallelItems outer = WORKS_FOR.get();
        Executor target = outer != null && executor.equals(outer.executor) ? Runnable::run : executor;
        boolean hasMore = true;
        for (Step step = Step.WAIT; step != Step.END; ) {
            try {
                step = nextStep(hasMore);
                if (step == Step.READ && (hasMore = items.hasNext())) {
                    T item = items.next();
                    add(() -> task.run(item));
                } else if (step == Step.OFFER) {
                    offer(target);
                } else if (step == Step.WAIT) {
                    LockSupport.parkNanos(
                            this, POLL_NANOS); // unlike wait(), this leaves the interrupt for workers to see
                }
            } catch (Throwable t) {
                fail(t);
                restoreInterrupt(t);
            }
        }
        this.<E>throwFailure();
    }

    private synchronized Step nextStep(boolean hasMore) {
        if (Thread.interrupted()) {
            isInterrupted = true;
            failure = failure != null ? failure : new InterruptedException();
            workers.forEach(Interrupts::send);
        }
        if (failure != null || (waiting.isEmpty() && !hasMore)) {
            return workers.isEmpty() ? Step.END : Step.WAIT;
        }
        long now = time.nanos();
        if (waiting.isEmpty() || !workers.isEmpty()) {
            stalledSince = now;
        } else if (!isTermUsable()) {
            return Step.END;
        } else if (now - stalledSince >= maxStallNanos) {
            stalled(now);
        }
        if (offered < Math.min(waiting.size(), maxParallel - workers.size()) && now - offerAt >= 0) {
            offered++;
            return Step.OFFER;
        }
        // An iterator may block, so no item is read while an earlier one has nobody to run it.
        boolean isServed = waiting.isEmpty() || offered > 0 || !workers.isEmpty();
        return hasMore && isServed && waiting.size() < Math.min(maxParallel, MAX_READ_AHEAD) ? Step.READ : Step.WAIT;
    }

    /** A dropped task looks like one in a long queue. So tasks are offered again, at ever longer intervals. */
    @GuardedBy("this")
    private void stalled(long now) {
        // Other kinds of executor are not asked, because those of Jakarta EE throw.
        if (executor instanceof ThreadPoolExecutor pool && pool.isShutdown()) {
            throw new RejectedExecutionException(REFUSED);
        }
        if (maxStallNanos == WARNING_STALL_NANOS) {
            LastingLog.named("dev.highlander")
                    .log(
                            Level.WARNING,
                            term.key()
                                    + ": The executor of Term.forEach has begun no item for a minute, because it is busy"
                                    + " or drops its tasks. The call goes on waiting, so give it an executor with a free thread.");
        }
        offered = 0;
        stalledSince = now;
        maxStallNanos *= 2;
    }

    private synchronized void add(Task item) {
        stalledSince = waiting.isEmpty() ? time.nanos() : stalledSince;
        waiting.add(item);
    }

    private void offer(Executor target) {
        try {
            target.execute(this::work);
        } catch (RuntimeException e) {
            restoreInterrupt(e);
            refused(e);
        }
    }

    private synchronized void refused(RuntimeException cause) {
        offered = Math.max(0, offered - 1);
        offerAt = time.nanos() + POLL_NANOS;
        if (offered == 0 && workers.isEmpty() && ++refusals > MAX_REFUSALS) {
            throw new RejectedExecutionException(REFUSED, cause);
        }
    }

    /** An iterator or an executor that blocks may wrap the caller's interrupt in an exception. */
    private void restoreInterrupt(Throwable thrown) {
        if (thrown.getCause() instanceof InterruptedException) {
            caller.interrupt();
        }
    }

    @SuppressWarnings("try") // the loan is only closed
    private void work() {
        Task first = enter();
        if (first == null) {
            return;
        }
        ParallelItems outer = WORKS_FOR.get();
        try (var _ = lend.apply(term)) {
            WORKS_FOR.set(this);
            for (Task item = first; item != null; item = takeOrLeave()) {
                item.run();
            }
        } catch (Throwable t) {
            fail(t);
            takeOrLeave();
        } finally {
            WORKS_FOR.set(outer);
        }
    }

    /** The caller passes no interrupt on while it runs an item. So if the executor runs a task on the caller, that worker is the only one. */
    private synchronized @Nullable Task enter() {
        offered = Math.max(0, offered - 1);
        if (Thread.currentThread() == caller && !workers.isEmpty()) {
            offerAt = time.nanos() + POLL_NANOS;
            return null;
        }
        // In a fork-join pool, a worker whose item waits may be given another of our tasks.
        boolean hasRoom = workers.size() < maxParallel && !workers.contains(Thread.currentThread());
        Task item = hasRoom && !workers.contains(caller) ? take() : null;
        if (item != null) {
            workers.add(Thread.currentThread());
        }
        return item;
    }

    /** A worker also leaves after an interrupt by somebody else, such as {@code shutdownNow}, and keeps that interrupt. */
    private synchronized @Nullable Task takeOrLeave() {
        Thread thread = Thread.currentThread();
        Task item = thread.isInterrupted() ? null : take();
        if (item == null) {
            workers.remove(thread);
            stalledSince = time.nanos();
            maxStallNanos = FIRST_STALL_NANOS;
            refusals = 0;
            if (isInterrupted) {
                Thread.interrupted();
            }
            LockSupport.unpark(caller);
        }
        return item;
    }

    @GuardedBy("this")
    private @Nullable Task take() {
        if (failure != null || waiting.isEmpty() || caller.isInterrupted() || !isTermUsable()) {
            return null;
        }
        LockSupport.unpark(caller);
        return waiting.remove();
    }

    /** A kill counts as an interrupt, because the caller's code may have swallowed the real one. */
    @GuardedBy("this")
    private boolean isTermUsable() {
        try {
            term.ensureHeld();
            if (term.isKilled()) {
                fail(new InterruptedException("The work was stopped, so no further item begins."));
            }
        } catch (Throwable t) {
            fail(t);
        }
        return failure == null;
    }

    @SuppressWarnings("ReferenceEquality") // several items may throw the same object
    private synchronized void fail(Throwable next) {
        if (failure == null) {
            failure = next;
        } else if (failure != next) {
            failure.addSuppressed(next);
        }
    }

    @SuppressWarnings("unchecked") // a checked failure is an E or an interrupt
    private synchronized <E extends Throwable> void throwFailure() throws E {
        if (isInterrupted && !(failure instanceof InterruptedException)) {
            caller.interrupt(); // a loop that catches the failure must still stop
        }
        if (failure != null) {
            throw (E) failure;
        }
    }
}
