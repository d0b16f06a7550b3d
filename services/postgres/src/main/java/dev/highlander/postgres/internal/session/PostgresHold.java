package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Claimant;
import dev.highlander.lock.Key;
import dev.highlander.spi.Sent;
import dev.highlander.spi.ServiceHold;

/** A key that the session holds. */
public final class PostgresHold extends ServiceHold {
    /** Takes back a hold, on any thread. {@code ending} says how its term ended. */
    @FunctionalInterface
    public interface Releaser {
        void release(long hold, String ending);
    }

    private final long id;
    private final long startNotBefore;
    private final Sent asked;
    private final SessionTrust trust;
    private final Releaser releaser;

    PostgresHold(
            long id,
            Key key,
            Claimant claimant,
            long startNotBefore,
            Sent asked,
            SessionTrust trust,
            Releaser releaser) {
        super(key, claimant);
        this.id = id;
        this.startNotBefore = startNotBefore;
        this.asked = asked;
        this.trust = trust;
        this.releaser = releaser;
    }

    @Override
    public long startNotBefore() {
        return startNotBefore;
    }

    @Override
    public long deadBy() {
        return trust.deadBy(asked);
    }

    @Override
    protected void giveBack(String ending) {
        releaser.release(id, ending);
    }
}
