package dev.highlander.spi;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.time.Agenda;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The claims and holds of one node, for a service whose protocol knows both by numbers. Claimants are told on a thread of their
 * own, so a slow one delays nobody else.
 *
 * <p>{@link #claim} and {@link #close} may be called from any thread. Everything else belongs to the thread that works.
 */
public final class Claimants {
    private final Agenda work;
    private final Agenda telling;
    private final LongConsumer withdrawn;
    private final LongConsumer released;
    private final AtomicLong lastClaim = new AtomicLong();
    // Used by the thread that works.
    private final Map<Long, Queued> claims = new HashMap<>();
    private final Map<Long, Granted> holds = new HashMap<>();

    /**
     * Nobody claims anything yet.
     *
     * @param work the thread that works
     * @param telling the thread on which claimants are told
     * @param withdrawn gets the number of each claim that is withdrawn, on the thread that works
     * @param released gets the number of each hold that is released, on the thread that works
     */
    public Claimants(Agenda work, Agenda telling, LongConsumer withdrawn, LongConsumer released) {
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
        private final long grantedAt;

        Granted(long number, Queued claim, Trust trust, long grantedAt) {
            super(claim.key, claim.claimant);
            this.number = number;
            this.trust = trust;
            this.grantedAt = grantedAt;
        }

        @Override
        public long startNotBefore() {
            return grantedAt;
        }

        @Override
        public long deadBy() {
            return trust.deadBy();
        }

        @Override
        protected void giveBack(String ending) {
            takeBack(number);
        }
    }

    /** Adds a claim. {@code claimed} gets its number, on the thread that works. */
    public Claim claim(Key key, Claimant claimant, LongConsumer claimed) {
        Queued claim = new Queued(key, claimant);
        work.execute(() -> {
            claims.put(claim.number, claim);
            claimed.accept(claim.number);
        });
        return claim;
    }

    private void takeBack(long hold) {
        work.execute(() -> {
            holds.remove(hold);
            released.accept(hold);
        });
    }

    /** Tells the claimant that it has the key and may start. Releases the hold instead if the claim is withdrawn. */
    public void granted(long claim, long hold, long token, Trust trust, long grantedAt) {
        Queued of = claims.get(claim);
        if (of == null) {
            takeBack(hold);
            return;
        }
        Granted granted = new Granted(hold, of, trust, grantedAt);
        holds.put(hold, granted);
        telling.execute(() -> {
            if (of.isWithdrawn) {
                granted.release();
                return;
            }
            granted.tellGranted();
            granted.tellStartable(token);
        });
    }

    public void lost(long hold, Loss why) {
        Granted lost = holds.get(hold);
        if (lost != null) {
            telling.execute(() -> lost.tellLost(why));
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
     * Withdraws all claims, and then runs {@code closing} on the thread that works.
     *
     * @param unreleased gets the keys that claimants still hold after they were told
     */
    public void close(Runnable closing, Consumer<List<Key>> unreleased) {
        work.execute(() -> {
            claims.values().forEach(claim -> claim.isWithdrawn = true);
            claims.clear();
            closing.run();
            // Claimants that hear of it release their holds at once. Those releases come first.
            telling.execute(() -> work.execute(() ->
                    unreleased.accept(holds.values().stream().map(Hold::key).toList())));
        });
    }
}
