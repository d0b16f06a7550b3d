package dev.highlander.internal.singleton;

import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs the hooks of one stop, in order and on one thread. A hook may block, as the close of a TLS socket does while another
 * thread writes to it. So each hook that still waits for its turn after {@link #PATIENCE_NANOS} gets a thread of its own.
 */
final class StopHooks {
    static final long PATIENCE_NANOS = 20_000_000L;

    private static final System.Logger LOG = System.getLogger("dev.highlander");

    private final String child;
    private final Time time;
    private final StopReason why;
    private final Queue<Consumer<StopReason>> waiting;
    private final AtomicInteger unfinished;
    private final Runnable afterAll;

    /** {@code afterAll} runs when every hook has returned, which may be never. */
    StopHooks(String child, Time time, List<Consumer<StopReason>> hooks, StopReason why, Runnable afterAll) {
        this.child = child;
        this.time = time;
        this.why = why;
        this.waiting = new ConcurrentLinkedQueue<>(hooks);
        this.unfinished = new AtomicInteger(hooks.size());
        this.afterAll = afterAll;
    }

    void start() {
        if (waiting.size() > 1) {
            watch();
        }
        fork(() -> drain(this::run));
    }

    /** Uses a separate agenda, because the singleton's agendas may close before the timer fires. */
    private void watch() {
        try {
            Agenda timer = time.agenda(child + "-on-stop-timer");
            timer.at(Time.plus(time.nanos(), PATIENCE_NANOS), () -> {
                timer.close();
                drain(hook -> fork(() -> run(hook)));
            });
        } catch (Throwable t) {
            // No thread is available, so the hooks can only run in order.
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
        } catch (Throwable t) { // no thread is available, so run the hook on this one
            work.run();
        }
    }

    private void run(Consumer<StopReason> hook) {
        try {
            hook.accept(why);
        } catch (Throwable t) {
            LOG.log(Level.WARNING, "A stop hook of child " + child + " failed. The stop goes on without it.", t);
        }
        if (unfinished.decrementAndGet() == 0) {
            afterAll.run();
        }
    }
}
