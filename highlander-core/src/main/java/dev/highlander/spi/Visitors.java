package dev.highlander.spi;

import dev.highlander.lock.Condition;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Asks a lock service through the {@link Locks} of a node, and waits for the answers. */
public final class Visitors {
    private static final long LIMIT_SECONDS = 20;

    private Visitors() {}

    /** Waits until the first attempt to connect has succeeded or failed, for 20 seconds at most. */
    public static Condition firstCondition(Locks locks) throws InterruptedException {
        CountDownLatch decided = new CountDownLatch(1);
        Consumer<Condition> look = condition -> {
            if (!condition.equals(Condition.connecting())) {
                decided.countDown();
            }
        };
        Subscription subscription = locks.listen(look);
        try (subscription) {
            look.accept(locks.condition());
            return decided.await(LIMIT_SECONDS, TimeUnit.SECONDS) ? locks.condition() : Condition.connecting();
        }
    }

    /**
     * Returns {@code locks} once they have connected, and closes them otherwise.
     *
     * @throws LocksUnavailableException if their first attempt fails
     */
    public static Locks reached(Locks locks) throws InterruptedException {
        boolean reached = false;
        try {
            reached = firstCondition(locks).isReached();
            if (!reached) {
                throw unavailable(locks);
            }
            return locks;
        } finally {
            if (!reached) {
                locks.close();
            }
        }
    }

    /** Returns the key directory of {@code locks}. Throws {@link UnsupportedOperationException} if there is none. */
    public static KeyDirectory keyDirectory(Locks locks) {
        return locks.keyDirectory()
                .orElseThrow(() -> new UnsupportedOperationException(
                        "This lock service can't list its keys. Ask a node for the state of its singletons."));
    }

    /** Returns the messages of {@code locks}. Throws {@link UnsupportedOperationException} if there are none. */
    public static Messages messages(Locks locks) {
        if (locks.messages().isEmpty() && locks.condition().phase() == Condition.Phase.REFUSED) {
            throw unavailable(locks);
        }
        return locks.messages().orElseThrow(Visitors::noMessages);
    }

    static UnsupportedOperationException noMessages() {
        return new UnsupportedOperationException(
                "This lock service carries no messages, so it can't send requests to nodes. Stop or start the node instead, or use another lock service.");
    }

    /**
     * Reads all notes, by their ids. Empty if {@code locks} keep none.
     *
     * @throws LocksUnavailableException if the notes do not arrive in time
     */
    public static Optional<Map<String, String>> notes(Locks locks) throws InterruptedException {
        if (locks.notes().isEmpty()) {
            return Optional.empty();
        }
        if (!firstCondition(locks).isReached()) {
            throw unavailable(locks);
        }
        BlockingQueue<Map<String, String>> told = new ArrayBlockingQueue<>(1);
        Subscription subscription = locks.notes().orElseThrow().listen(told::offer);
        try (subscription) {
            return Optional.of(Optional.ofNullable(told.poll(LIMIT_SECONDS, TimeUnit.SECONDS))
                    .orElseThrow(() -> unavailable(locks)));
        }
    }

    private static LocksUnavailableException unavailable(Locks locks) {
        return new LocksUnavailableException(
                locks.condition()
                        .problem()
                        .map(Condition.Problem::toString)
                        .orElse("The lock service did not answer within " + LIMIT_SECONDS
                                + " s. Check its URL, and whether it runs."),
                null);
    }
}
