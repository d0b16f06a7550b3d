package com.example.folder;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.lock.Subscription;
import dev.highlander.spi.Closing;
import dev.highlander.spi.Conditions;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * One node. Its thread polls all claims, ten times a second and whenever one is added or a hold is released.
 *
 * <p>The thread may block on the folder. That is safe, because Highlander watches the deadline of each hold on another thread.
 */
final class FolderLocks implements Locks {
    private final Folder folder;
    private final Node node;
    private final Lease lease;
    private final Time time = Time.system();
    private final Agenda thread = time.agenda("folder-locks");
    private final Conditions conditions = new Conditions(Condition.connecting());
    private final List<FolderClaim> claims = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private boolean closing; // used on the thread only

    FolderLocks(Folder folder, Node node, Lease lease) {
        this.folder = folder;
        this.node = node;
        this.lease = lease;
        thread.execute(this::keepPolling);
    }

    @Override
    public synchronized Claim claim(Key key, Claimant claimant) {
        if (isClosed()) {
            throw new IllegalStateException("These locks are closed. Open new ones to claim " + key + ".");
        }
        FolderClaim claim =
                new FolderClaim(key, claimant, new Contender(folder, key, node, lease, time), this::pollSoon);
        claims.add(claim);
        pollSoon();
        return claim;
    }

    private void pollSoon() {
        thread.execute(this::pollAll);
    }

    private void keepPolling() {
        try {
            pollAll();
        } finally {
            thread.at(time.nanos() + Contender.POLL.toNanos(), this::keepPolling);
        }
    }

    private void pollAll() {
        Condition condition = Condition.ready();
        try {
            folder.probe();
        } catch (IOException e) {
            condition = Condition.connecting(folder.problem(e));
        }
        for (FolderClaim claim : claims) {
            try {
                claim.poll();
            } catch (IOException e) {
                condition = Condition.connecting(folder.problem(e));
            }
        }
        claims.removeIf(FolderClaim::isOver);
        conditions.become(condition, thread::execute);
        if (closing && claims.isEmpty()) {
            thread.close();
            finished.complete(null);
        }
    }

    /** A hold that is not released is still renewed afterwards, because its child may still run. */
    @Override
    public void close() {
        synchronized (this) {
            if (!isClosed()) {
                conditions.become(Condition.closed(), thread::execute);
                claims.forEach(Claim::withdraw);
            }
        }
        // Each call looks again, so that a second close waits for a hold that was released after the first.
        CompletableFuture<List<Key>> unreleased = new CompletableFuture<>();
        thread.execute(() -> {
            closing = true;
            unreleased.complete(
                    claims.stream().flatMap(claim -> claim.heldKey().stream()).toList());
            pollAll();
        });
        Closing.await(finished, unreleased, lease);
    }

    private boolean isClosed() {
        return condition().phase() == Condition.Phase.CLOSED;
    }

    @Override
    public CompletionStage<Optional<Holder>> holder(Key key) {
        return CompletableFuture.supplyAsync(() -> folder.holder(key), reading -> time.fork("folder-holder", reading));
    }

    @Override
    public Optional<KeyDirectory> keyDirectory() {
        return Optional.of(folder);
    }

    @Override
    public Guarantee guarantee() {
        return Contender.guarantee(lease);
    }

    @Override
    public Condition condition() {
        return conditions.present();
    }

    @Override
    public Subscription listen(Consumer<Condition> listener) {
        return conditions.listen(listener);
    }

    @Override
    public Node node() {
        return node;
    }

    @Override
    public Time time() {
        return time;
    }

    @Override
    public String toString() {
        return "locks in " + folder;
    }
}
