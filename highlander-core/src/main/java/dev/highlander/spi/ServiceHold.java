package dev.highlander.spi;

import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import java.lang.System.Logger.Level;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A granted key: the hold that its claimant sees, and the methods that notify that claimant. The hold has a token once it is
 * startable, and is given back once.
 *
 * <p>The service must call all {@code tell} methods on one thread. An exception from a claimant is logged, and does not affect
 * other claimants.
 */
public abstract class ServiceHold implements Hold {
    private static final System.Logger LOG = System.getLogger("dev.highlander.lock");
    private static final long UNKNOWN = -1;

    private final Key key;
    private final Claimant claimant;
    private final AtomicBoolean released = new AtomicBoolean();
    private volatile long token = UNKNOWN;
    private volatile OptionalLong previousToken = OptionalLong.empty();

    /** Creates a hold whose claimant has not been notified yet. */
    protected ServiceHold(Key key, Claimant claimant) {
        this.key = key;
        this.claimant = claimant;
    }

    /** Gives the key back to the service. Called once, on any thread. */
    protected abstract void giveBack(String ending);

    public final void tellGranted() {
        tell(() -> claimant.granted(this));
    }

    /** Tells the claimant that it may start, unless it has released the hold. */
    public final void tellStartable(long withToken) {
        tellStartable(withToken, OptionalLong.empty());
    }

    /** Like {@link #tellStartable(long)}, for a service that knows the {@linkplain #previousToken() previous token}. */
    public final void tellStartable(long withToken, OptionalLong previous) {
        previousToken = previous;
        token = withToken;
        if (!isReleased()) {
            tell(() -> claimant.startable(this));
        }
    }

    /** Tells the claimant that it has lost the key, unless it has released the hold. */
    public final void tellLost(Loss why) {
        if (!isReleased()) {
            tell(() -> claimant.lost(this, why));
        }
    }

    private void tell(Runnable telling) {
        try {
            telling.run();
        } catch (Throwable t) {
            LOG.log(
                    Level.ERROR,
                    "A callback for the key " + key + " threw an exception. The lock service keeps running.",
                    t);
        }
    }

    /** Replaces the token of a startable hold by a greater one. */
    protected final void raiseToken(long to) {
        token = to;
    }

    public final boolean isReleased() {
        return released.get();
    }

    @Override
    public final Key key() {
        return key;
    }

    @Override
    public final long token() {
        long known = token;
        if (known == UNKNOWN) {
            throw new IllegalStateException("The token of " + key
                    + " is not known yet, because this node is not yet allowed to start the work.");
        }
        return known;
    }

    @Override
    public OptionalLong previousToken() {
        return previousToken;
    }

    @Override
    public final void release() {
        release("stopped");
    }

    @Override
    public final void release(String ending) {
        if (!released.getAndSet(true)) {
            giveBack(ending);
        }
    }
}
