package dev.highlander.lock;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Makes keys that only look alike exclude each other. Authors of lock services use it.
 *
 * <p>Keys look alike if they have one {@linkplain Key#normal() normal form}. A key that differs from its normal form
 * takes two locks. The first is for the normal form. The second is for the text as written, which has the stored tokens, and is the only
 * lock of a node that knows no normal form. All other keys take one lock.
 */
public final class LookAlikes {
    private final Set<DoubleClaim> claims = ConcurrentHashMap.newKeySet();

    /** Makes an instance without claims. Each lock service needs one. */
    public LookAlikes() {}

    /**
     * Claims {@code key} for {@link Locks#claim}.
     *
     * @param service claims the lock of exactly the key that it is given
     */
    public Claim claim(Key key, Claimant claimant, BiFunction<Key, Claimant, Claim> service) {
        if (key.normal().equals(key)) {
            return service.apply(key, claimant);
        }
        DoubleClaim claim = new DoubleClaim(key, claimant, service);
        claims.add(claim); // before the claim begins, so that close() can't miss it
        claim.begin();
        return () -> {
            claims.remove(claim);
            claim.withdraw();
        };
    }

    /**
     * Finds the holder of {@code key}, or of its normal form.
     *
     * @param service finds the holder of exactly the key that it is given
     */
    public static CompletionStage<Optional<Holder>> holder(
            Key key, Function<Key, CompletionStage<Optional<Holder>>> service) {
        CompletionStage<Optional<Holder>> asWritten = service.apply(key);
        Key normal = key.normal();
        return normal.equals(key)
                ? asWritten
                : asWritten.thenCompose(
                        found -> found.isPresent() ? CompletableFuture.completedStage(found) : service.apply(normal));
    }

    /**
     * Refuses a name that differs from its normal form. Use this for names that all nodes must share: nodes with look-alike names
     * would not exclude each other.
     *
     * @param what the kind of name, such as {@code namespace}
     */
    public static void refuse(String what, String name) {
        String normal = Names.normal(name);
        if (!normal.equals(name)) {
            throw new IllegalArgumentException("The " + what + " \"" + name + "\" looks like \"" + normal
                    + "\" but has other characters, so nodes that use different ones would not exclude each other. Stop all"
                    + " nodes that use it, and write \"" + normal + "\" everywhere.");
        }
    }

    /**
     * Withdraws the claims of all keys that take two locks. Call this once the service refuses claims, and before it
     * looks for stuck holds.
     */
    public void close() {
        claims.forEach(DoubleClaim::withdraw);
    }
}
