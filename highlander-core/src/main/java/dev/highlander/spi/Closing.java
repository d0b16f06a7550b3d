package dev.highlander.spi;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.StuckChildException;
import dev.highlander.time.Time;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Helps a lock service to close while some of its holds may still be needed. */
public final class Closing {
    private static final int MAX_KEYS_IN_MESSAGE = 10;

    private Closing() {}

    /**
     * Waits until the service has ended, for at most a lease: other nodes then treat this node as gone anyway. Keeps
     * waiting after an interrupt, and restores the flag.
     *
     * @param finished completes when the service has ended
     * @param unreleased completes with the keys that are still held, once the service has seen all earlier releases
     * @throws StuckChildException if a key is still held
     */
    public static void await(CompletableFuture<?> finished, CompletableFuture<List<Key>> unreleased, Lease lease) {
        long end = Time.plus(Time.system().nanos(), lease.nanos());
        List<Key> held =
                waitFor(finished.handle((_, _) -> List.<Key>of()).applyToEither(unreleased, keys -> keys), end);
        refuseIfHeld(held == null ? List.of() : held);
        waitFor(finished, end);
    }

    /**
     * Checks that no key is still held.
     *
     * @throws StuckChildException if {@code keys} is not empty; its message names them
     */
    public static void refuseIfHeld(Collection<Key> keys) {
        if (keys.isEmpty()) {
            return;
        }
        String names =
                keys.stream().limit(MAX_KEYS_IN_MESSAGE).map(Key::toString).collect(Collectors.joining(", "));
        String others =
                keys.size() > MAX_KEYS_IN_MESSAGE ? " and " + (keys.size() - MAX_KEYS_IN_MESSAGE) + " more" : "";
        throw new StuckChildException(
                "Not released: " + names + others
                        + ". These keys stay locked until their tasks or this process end. Close singletons before their locks, and make tasks end when they are interrupted.");
    }

    private static <T> @Nullable T waitFor(CompletableFuture<T> future, long end) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return future.get(end - Time.system().nanos(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException _) {
                    interrupted = true;
                } catch (TimeoutException | ExecutionException _) {
                    return null;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
