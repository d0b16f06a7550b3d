package dev.highlander.spring.internal.scheduled;

import dev.highlander.Term;
import dev.highlander.internal.thread.Interrupts;
import dev.highlander.job.Run;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import java.lang.System.Logger.Level;
import java.util.Optional;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * The call of a method for one run, as a task for a scheduler. The scheduler may run it on another thread. The run's own thread
 * then passes its interrupts on, and does not end before the call.
 */
final class ScheduledCall implements Runnable {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final Run run;
    /** The singleton's term. A time limit does not kill it, so the scheduler's handler gets the error of such a run. */
    private final Term term;

    private final Runnable method;
    private final Thread owner = Thread.currentThread();
    private volatile @Nullable Throwable failure;

    @GuardedBy("this")
    private @Nullable Thread caller;

    @GuardedBy("this")
    private boolean over;

    ScheduledCall(Run run, Term term, Runnable method) {
        this.term = term;
        this.run = run;
        this.method = method;
    }

    Key key() {
        return term.key();
    }

    @Override
    public void run() {
        synchronized (this) {
            if (over || caller != null) {
                return;
            }
            caller = Thread.currentThread();
        }
        boolean foreign = Thread.currentThread() != owner;
        Subscription adopted = foreign ? run.adoptThread() : () -> {};
        try (adopted) {
            run.term().ensureHeld(); // the call may have waited for a thread
            method.run();
        } catch (RuntimeException | Error e) {
            failure = e;
            if (term.isHeld() && !term.isKilled()) {
                throw e;
            }
            LOG.log(Level.DEBUG, () -> run.job() + " of " + run.term().key() + " ended when it was interrupted.", e);
        } finally {
            synchronized (this) {
                caller = null;
                over = true;
                if (foreign) {
                    Thread.interrupted(); // clears the interrupt, because the scheduler reuses the thread
                }
                notifyAll();
            }
        }
    }

    /**
     * Waits until the call has begun and ended.
     *
     * @throws InterruptedException if the interrupt came first. The call then never begins
     */
    synchronized void await() throws InterruptedException {
        try {
            while (!over) {
                wait();
            }
        } catch (InterruptedException e) {
            if (caller == null && !over) {
                over = true;
                throw e;
            }
            Thread.currentThread().interrupt();
            withdraw();
        }
    }

    /** Keeps the call from beginning, or waits for its end if it has begun. */
    synchronized void withdraw() {
        while (caller != null) {
            try {
                wait();
            } catch (InterruptedException _) {
                if (caller != null) {
                    Interrupts.send(caller);
                }
            }
        }
        over = true;
    }

    /** The error of the method, which the scheduler's error handler has swallowed. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }
}
