package dev.highlander.internal.singleton;

import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * What has to be done soon and can be held up by what is not ours: to start, stop and kill children. A thread factory may
 * block, and so does {@link Thread#interrupt} while the file or socket that it closes has not let go.
 *
 * <p>They are done one after the other, on a thread that is there already, since a new one may get its turn late. Where one
 * of them holds that up, a new thread does the rest.
 */
final class ChildExecutor implements Executor {
    /** For how long one errand may hold up the others. */
    static final long PATIENCE_NANOS = 20_000_000;

    private final Time time;
    private final String name;
    private final Agenda watch;

    // Guarded by this.
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private Agenda worker;
    private long begun;
    private boolean watched;

    /** {@code watch} does nothing that could be held up. */
    ChildExecutor(Time time, String name, Agenda watch) {
        this.time = time;
        this.name = name;
        this.watch = watch;
        this.worker = time.agenda(name);
    }

    @Override
    public synchronized void execute(Runnable errand) {
        waiting.add(errand);
        worker.execute(this::next);
        if (!watched) {
            watched = true;
            lookAgain(begun);
        }
    }

    private void next() {
        Runnable errand;
        synchronized (this) {
            errand = waiting.poll();
            begun++;
        }
        if (errand != null) {
            errand.run();
        }
    }

    private void lookAgain(long before) {
        watch.at(Time.plus(time.nanos(), PATIENCE_NANOS), () -> look(before));
    }

    private synchronized void look(long before) {
        if (waiting.isEmpty()) {
            watched = false;
            return;
        }
        if (begun == before) {
            replaceWorker();
        }
        lookAgain(begun);
    }

    private void replaceWorker() {
        Agenda next;
        try {
            next = time.agenda(name);
        } catch (Throwable t) { // no thread to be had: the next look may have more luck
            return;
        }
        worker.close(); // once it has done what holds it up
        worker = next;
        waiting.forEach(errand -> next.execute(this::next));
    }

    synchronized boolean isCurrent() {
        return worker.isCurrent();
    }

    synchronized void close() {
        worker.close();
    }
}
