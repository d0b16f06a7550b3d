package dev.highlander.internal.supervisor;

import dev.highlander.internal.log.LastingLog;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs the hooks of one stop, in order and on one thread. A hook may block, as the close of a TLS socket does while another
 * thread writes to it. So each hook that still waits for its turn after {@link #TIMEOUT_NANOS} gets a thread of its own.
 */
public final class StopHooks {
    public static final long TIMEOUT_NANOS = 20_000_000L;

    private static final System.Logger LOG = LastingLog.named("dev.highlander");

    private final String child;
    private final Time time;
    private final StopReason why;
    private final Queue<Consumer<StopReason>> waiting;
    private final AtomicInteger unfinished;
    private final Runnable afterAll;
    private final AtomicBoolean finished = new AtomicBoolean();

    /** {@code afterAll} runs when every hook has returned, which may be never. */
    public StopHooks(String child, Time time, List<Consumer<StopReason>> hooks, StopReason why, Runnable afterAll) {
        this.child = child;
        this.time = time;
        this.why = why;
        this.waiting = new ConcurrentLinkedQueue<>(hooks);
        this.unfinished = new AtomicInteger(hooks.size());
        this.afterAll = afterAll;
    }

    /** Like {@link #start()}, but waits at most {@code nanos} for the hooks. */
    public void start(long nanos) {
        start();
        if (nanos == 0 || !after(nanos, this::finish)) {
            finish();
        }
    }

    public void start() {
        if (waiting.size() > 1) {
            after(TIMEOUT_NANOS, () -> drain(hook -> fork(() -> run(hook))));
        }
        fork(() -> drain(this::run));
    }

    /** Uses a separate agenda, because the singleton's agendas may close before the timer fires. */
    private boolean after(long nanos, Runnable work) {
        try {
            Agenda timer = time.agenda(child + "-on-stop-timer");
            timer.at(Time.plus(time.nanos(), nanos), () -> {
                timer.close();
                work.run();
            });
            return true;
        } catch (Throwable _) {
            return false; // no thread is available
        }
    }

    private void drain(Consumer<Consumer<StopReason>> runner) {
        for (Consumer<StopReason> hook = waiting.poll(); hook != null; hook = waiting.poll()) {
            runner.accept(hook);
        }
    }

    private void fork(Runnable work) {
        try {
            time.fork(child + "-on-stop", work);
        } catch (Throwable _) { // no thread is available, so run the hook on this one
            work.run();
        }
    }

    private void run(Consumer<StopReason> hook) {
        try {
            hook.accept(why);
        } catch (Throwable t) {
            LOG.log(Level.WARNING, "A stop hook of " + child + " failed. The stop continues anyway.", t);
        }
        if (unfinished.decrementAndGet() == 0) {
            finish();
        }
    }

    private void finish() {
        if (!finished.getAndSet(true)) {
            afterAll.run();
        }
    }
}
