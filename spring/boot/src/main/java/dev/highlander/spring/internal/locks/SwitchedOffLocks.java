package dev.highlander.spring.internal.locks;

import dev.highlander.lock.Bounds;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Holder;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Node;
import dev.highlander.lock.Subscription;
import dev.highlander.time.Time;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The lock service of an application with {@code highlander.enabled=false}. It grants nothing, and its condition says why. */
public final class SwitchedOffLocks implements Locks {
    private static final Condition.Problem OFF = new Condition.Problem(
            "SWITCHED_OFF",
            "This instance has highlander.enabled=false, so it neither runs nor finds singletons.",
            "To call singletons without running them, set highlander.candidate=false instead.");

    private final Node node = Node.here();

    @Override
    public Claim claim(Key key, Claimant claimant) {
        return () -> {};
    }

    @Override
    public CompletionStage<Optional<Holder>> holder(Key key) {
        return CompletableFuture.failedStage(unavailable());
    }

    @Override
    public Optional<KeyDirectory> keyDirectory() {
        return Optional.of(() -> {
            throw unavailable();
        });
    }

    @Override
    public JobRecords jobRecords() {
        return JobRecords.none(OFF);
    }

    private static LocksUnavailableException unavailable() {
        return new LocksUnavailableException(OFF.toString(), null);
    }

    @Override
    public Guarantee guarantee() {
        return new Guarantee(true, false, Optional.empty(), Bounds.NONE);
    }

    @Override
    public Condition condition() {
        return Condition.refused(OFF);
    }

    @Override
    public Subscription listen(Consumer<Condition> listener) {
        return () -> {};
    }

    @Override
    public Node node() {
        return node;
    }

    @Override
    public Time time() {
        return Time.system();
    }

    @Override
    public void close() {}
}
