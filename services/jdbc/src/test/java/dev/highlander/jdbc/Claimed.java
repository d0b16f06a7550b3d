package dev.highlander.jdbc;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A claim of one key, and its first hold. */
final class Claimed implements Claimant {
    private final CompletableFuture<Hold> startable = new CompletableFuture<>();
    private final CompletableFuture<Loss> lost = new CompletableFuture<>();
    private final boolean diesWithProcess;
    private final Claim claim;

    Claimed(JdbcLocks locks, String key) {
        this(locks, key, false);
    }

    Claimed(JdbcLocks locks, String key, boolean diesWithProcess) {
        this.diesWithProcess = diesWithProcess;
        claim = locks.claim(Key.parse(key), this);
    }

    Hold await() throws Exception {
        return startable.get(2, TimeUnit.MINUTES);
    }

    boolean isStartable() {
        return startable.isDone();
    }

    Loss awaitLoss() throws Exception {
        return lost.get(2, TimeUnit.MINUTES);
    }

    boolean isLost() {
        return lost.isDone();
    }

    /** The child is down, and nobody wants the key any more. */
    void end() throws Exception {
        Hold hold = await();
        claim.withdraw();
        hold.release();
    }

    @Override
    public boolean diesWithProcess() {
        return diesWithProcess;
    }

    @Override
    public void granted(Hold hold) {}

    @Override
    public void startable(Hold hold) {
        startable.complete(hold);
    }

    @Override
    public void lost(Hold hold, Loss why) {
        lost.complete(why);
    }
}
