package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Claims a key, and keeps it until it leaves. It releases a lost hold at once. */
final class Waiter implements Claimant {
    final BlockingQueue<Hold> startable = new LinkedBlockingQueue<>();
    final BlockingQueue<Loss> losses = new LinkedBlockingQueue<>();
    private final List<Hold> holds = new CopyOnWriteArrayList<>();
    private final Claim claim;

    Waiter(ClusterLocks locks, Key key) {
        claim = locks.claim(key, this);
    }

    /** Waits for the next hold that is startable. */
    Hold await() throws InterruptedException {
        Hold hold = startable.poll(2, TimeUnit.MINUTES);
        assertThat(hold).as("a hold within two minutes").isNotNull();
        return hold;
    }

    void leave() {
        claim.withdraw();
        holds.forEach(Hold::release);
    }

    @Override
    public void granted(Hold hold) {
        holds.add(hold);
    }

    @Override
    public void startable(Hold hold) {
        startable.add(hold);
    }

    @Override
    public void lost(Hold hold, Loss why) {
        losses.add(why);
        hold.release();
    }
}
