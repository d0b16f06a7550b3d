package dev.highlander.spring.internal.actuator;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import java.time.Duration;

/** Follows the condition of the lock service. */
public final class LocksWatch implements AutoCloseable {
    private final Locks locks;
    private final Duration patience;
    private final Subscription subscription;
    private Reachability reachability; // guarded by this

    public LocksWatch(Locks locks, Duration patience) {
        this.locks = locks;
        this.patience = patience;
        synchronized (this) { // the condition read here must not overwrite a newer one from the listener
            this.reachability = Reachability.from(locks.time().nanos());
            this.subscription = locks.listen(this::become);
            become(locks.condition());
        }
    }

    private synchronized void become(Condition condition) {
        reachability = reachability.after(condition, locks.time().nanos());
    }

    public synchronized Reachability.Verdict verdict() {
        return reachability.verdict(locks.time().nanos(), patience);
    }

    public synchronized boolean isReady() {
        return reachability.phase() == Phase.READY;
    }

    @Override
    public void close() {
        subscription.close();
    }
}
