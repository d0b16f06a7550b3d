package dev.highlander.spi;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.time.Agenda;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The claims and holds of one node, for a service whose protocol identifies both by numbers. Claimants are usually
 * notified on a separate thread, so that a slow claimant does not delay the service.
 *
 * <p>{@link #claim} and {@link #close} may be called from any thread. Call all other methods on the service's worker
 * thread.
 */
public final class Claimants {
    private final Executor work;
    private final Executor telling;
    private final LongConsumer withdrawn;
    private final ObjLongConsumer<String> released;
    private final AtomicLong lastClaim = new AtomicLong();
    // Used only by the worker thread.
    private final Map<Long, Queued> claims = new HashMap<>();
    private final Map<Long, Granted> holds = new LinkedHashMap<>();

    /**
     * Creates an instance without claims.
     *
     * @param work the service's worker thread
     * @param telling the thread on which claimants are notified
     * @param withdrawn gets the number of each claim that is withdrawn, on the worker thread
     * @param released gets the number of each hold that is released, on the worker thread
     */
    public Claimants(Agenda work, Agenda telling, LongConsumer withdrawn, LongConsumer released) {
        this(work::execute, telling::execute, withdrawn, (_, hold) -> released.accept(hold));
    }

    /**
     * Accepts any executors that run their work in order. {@code released} also gets a few words on how the term ended, which may be
     * {@link Hold#NOT_STARTED}.
     */
    public Claimants(Executor work, Executor telling, LongConsumer withdrawn, ObjLongConsumer<String> released) {
        this.work = work;
        this.telling = telling;
        this.withdrawn = withdrawn;
        this.released = released;
    }

    private final class Queued implements Claim {
        private final long number = lastClaim.incrementAndGet();
        private final Key key;
        private final Claimant claimant;
        private volatile boolean isWithdrawn;

        Queued(Key key, Claimant claimant) {
            this.key = key;
            this.claimant = claimant;
        }

        @Override
        public void withdraw() {
            isWithdrawn = true;
            work.execute(() -> {
                claims.remove(number);
                withdrawn.accept(number);
            });
        }
    }

    private final class Granted extends ServiceHold {
        private final long number;
        private final Trust trust;
        private final Queued claim;
        private final long startNotBefore;
        private volatile boolean isInterrupted;
        private volatile long endedToken;

        Granted(long number, Queued claim, Trust trust, long startNotBefore) {
            super(claim.key, claim.claimant);
            this.claim = claim;
            this.number = number;
            this.trust = trust;
            this.startNotBefore = startNotBefore;
        }

        @Override
        public long startNotBefore() {
            return startNotBefore;
        }

        @Override
        public long deadBy() {
            return trust.deadBy();
        }

        @Override
        public boolean isInterrupted() {
            return isInterrupted;
        }

        @Override
        public boolean hasSeenEndOf(long token) {
            return token != 0 && token == endedToken;
        }

        @Override
        protected void giveBack(String ending) {
            takeBack(number, ending);
        }

        /** Tells the claimant of its grant, or releases the hold if the claim is withdrawn. */
        void offer() {
            if (claim.isWithdrawn) {
                release(NOT_STARTED);
            } else {
                tellGranted();
            }
        }
    }

    /** Adds a claim. {@code claimed} gets its number, on the worker thread. */
    public Claim claim(Key key, Claimant claimant, LongConsumer claimed) {
        Queued claim = new Queued(key, claimant);
        work.execute(() -> {
            claims.put(claim.number, claim);
            claimed.accept(claim.number);
        });
        return claim;
    }

    private void takeBack(long hold, String ending) {
        work.execute(() -> {
            holds.remove(hold);
            released.accept(ending, hold);
        });
    }

    /** Tells the claimant that it has the key and may start. Releases the hold instead if the claim is withdrawn. */
    public void granted(long claim, long hold, long token, Trust trust, long grantedAt) {
        granted(claim, hold, token, OptionalLong.empty(), trust, grantedAt);
    }

    /** The same, for a service that knows the {@linkplain Hold#previousToken() previous token}. */
    public void granted(long claim, long hold, long token, OptionalLong previous, Trust trust, long grantedAt) {
        Granted granted = add(claim, hold, trust, grantedAt);
        if (granted != null) {
            telling.execute(() -> {
                granted.offer();
                granted.tellStartable(token, previous);
            });
        }
    }

    /**
     * Tells the claimant that it has the key, but has to wait for {@link #startable}. This is for a service whose settle
     * follows the grant. Releases the hold instead if the claim is withdrawn.
     *
     * @return the hold, or null if the worker thread has already seen the withdrawal
     */
    public @Nullable Hold settling(long claim, long hold, Trust trust, long startNotBefore) {
        Granted granted = add(claim, hold, trust, startNotBefore);
        if (granted != null) {
            telling.execute(granted::offer);
        }
        return granted;
    }

    /** Tells the claimant of a {@linkplain #settling settling} hold that it may start, unless it has released the hold. */
    public void startable(long hold, long token) {
        startable(hold, token, OptionalLong.empty());
    }

    /** The same, for a service that knows the {@linkplain Hold#previousToken() previous token}. */
    public void startable(long hold, long token, OptionalLong previous) {
        Granted granted = holds.get(hold);
        if (granted != null) {
            telling.execute(() -> granted.tellStartable(token, previous));
        }
    }

    private @Nullable Granted add(long claim, long hold, Trust trust, long startNotBefore) {
        Queued of = claims.get(claim);
        if (of == null) {
            takeBack(hold, Hold.NOT_STARTED);
            return null;
        }
        Granted granted = new Granted(hold, of, trust, startNotBefore);
        holds.put(hold, granted);
        return granted;
    }

    /** Gives a hold the {@linkplain Hold#hasSeenEndOf proof} that the child of the term with {@code token} has stopped. */
    public void sawEnd(long hold, long token) {
        Granted granted = holds.get(hold);
        if (granted != null) {
            granted.endedToken = token;
        }
    }

    public void lost(long hold, Loss why) {
        Granted lost = holds.get(hold);
        if (lost != null) {
            telling.execute(() -> lost.tellLost(why));
        }
    }

    /** Marks a hold as {@linkplain Hold#isInterrupted() interrupted}, for the status and the metrics. Its child goes on. */
    public void interrupted(long hold) {
        Granted granted = holds.get(hold);
        if (granted != null) {
            granted.isInterrupted = true;
        }
    }

    /** Logs that a check has extended the trust in an interrupted hold. Does nothing for any other hold. */
    public void confirmed(long hold) {
        Granted granted = holds.get(hold);
        if (granted != null && granted.isInterrupted) {
            granted.isInterrupted = false;
            telling.execute(
                    () -> System.getLogger("dev.highlander.lock.outage")
                            .log(
                                    System.Logger.Level.INFO,
                                    granted.key()
                                            + ": the lock service has confirmed the key again after a short outage, so the work goes on."));
        }
    }

    /** The trust in a hold; null if it is released. */
    public @Nullable Trust trust(long hold) {
        Granted granted = holds.get(hold);
        return granted == null ? null : granted.trust;
    }

    public boolean holdAny() {
        return !holds.isEmpty();
    }

    /**
     * Withdraws all claims, and then runs {@code closing} on the worker thread.
     *
     * @param unreleased gets the keys that claimants still hold once all pending notifications are delivered
     */
    public void close(Runnable closing, Consumer<List<Key>> unreleased) {
        work.execute(() -> {
            claims.values().forEach(claim -> claim.isWithdrawn = true);
            claims.clear();
            closing.run();
            // Notified claimants release their holds at once. Let those releases run first.
            telling.execute(() -> work.execute(() ->
                    unreleased.accept(holds.values().stream().map(Hold::key).toList())));
        });
    }
}
