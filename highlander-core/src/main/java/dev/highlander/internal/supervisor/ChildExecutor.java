package dev.highlander.internal.supervisor;

import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import javax.annotation.concurrent.GuardedBy;

/**
 * Starts, stops and kills children. These tasks are urgent, but foreign code can block them. A thread factory may
 * block, and so does {@link Thread#interrupt} while it closes a busy file or socket.
 *
 * <p>The tasks run in order on an existing thread, because a new thread may be scheduled late. If a task blocks that
 * thread, a new thread runs the rest.
 */
public final class ChildExecutor implements Executor {
    /** How long one task may block the other tasks. */
    static final long TIMEOUT_NANOS = 20_000_000;

    private final Time time;
    private final String name;
    private final Agenda watch;

    @GuardedBy("this")
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    @GuardedBy("this")
    private Agenda worker;

    @GuardedBy("this")
    private long begun;

    @GuardedBy("this")
    private boolean watched;

    /** A worker whose thread has not begun yet is not blocked, and another new thread would be no quicker. */
    private boolean hasWorked;

    /** {@code watch} checks for a blocked task, so it must never block itself. */
    public ChildExecutor(Time time, String name, Agenda watch) {
        this.time = time;
        this.name = name;
        this.watch = watch;
        this.worker = time.agenda(name);
    }

    @Override
    public synchronized void execute(Runnable task) {
        waiting.add(task);
        worker.execute(this::next);
        if (!watched) {
            watched = true;
            lookAgain(begun);
        }
    }

    private void next() {
        Runnable task;
        synchronized (this) {
            task = waiting.poll();
            begun++;
            hasWorked |= worker.isCurrent();
        }
        if (task != null) {
            task.run();
        }
    }

    private void lookAgain(long before) {
        watch.at(Time.plus(time.nanos(), TIMEOUT_NANOS), () -> replaceWorkerIfBlocked(before));
    }

    private synchronized void replaceWorkerIfBlocked(long before) {
        if (waiting.isEmpty()) {
            watched = false;
            return;
        }
        if (begun == before && hasWorked) {
            replaceWorker();
        }
        lookAgain(begun);
    }

    @GuardedBy("this")
    private void replaceWorker() {
        Agenda next;
        try {
            next = time.agenda(name);
        } catch (Throwable _) { // no thread is available; the next check tries again
            return;
        }
        worker.close(); // its thread ends when the blocked task returns
        worker = next;
        hasWorked = false;
        waiting.forEach(_ -> next.execute(this::next));
    }

    public synchronized boolean isCurrent() {
        return worker.isCurrent();
    }

    public synchronized void close() {
        worker.close();
    }
}
