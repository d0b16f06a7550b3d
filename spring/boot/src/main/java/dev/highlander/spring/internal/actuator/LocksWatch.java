package dev.highlander.spring.internal.actuator;

import dev.highlander.internal.health.NodeHealth;
import dev.highlander.lock.Locks;
import java.time.Duration;

/** The bean that follows the health of this instance. */
public final class LocksWatch extends NodeHealth {
    public LocksWatch(Locks locks, Duration patience) {
        super(locks, patience);
    }
}
