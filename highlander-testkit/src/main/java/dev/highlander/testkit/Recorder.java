package dev.highlander.testkit;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Loss;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A claimant that records its calls and their threads, and lets a test wait for them. */
final class Recorder implements Claimant {
    private final Duration timeout;
    private final BlockingQueue<Hold> granted = new LinkedBlockingQueue<>();
    private final BlockingQueue<Hold> startable = new LinkedBlockingQueue<>();
    private final List<String> heard = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private @Nullable RuntimeException tokenBeforeStartable;

    private final List<Hold> holds = new ArrayList<>();
    private final Claim claim;
    private volatile boolean givesBack;

    /** Claims {@code key}. Each later wait lasts at most {@code timeout}. */
    Recorder(Locks locks, Key key, Duration timeout) {
        this.timeout = timeout;
        this.claim = locks.claim(key, this);
    }

    void withdraw() {
        claim.withdraw();
    }

    /** Withdraws the claim, and releases all holds that were granted. */
    void end() {
        withdraw();
        List<Hold> all;
        synchronized (this) {
            all = List.copyOf(holds);
        }
        all.forEach(Hold::release);
    }

    @Override
    public void granted(Hold hold) {
        try {
            hold.token();
        } catch (RuntimeException e) {
            tokenBeforeStartable = e;
        }
        note("granted");
        synchronized (this) {
            holds.add(hold);
        }
        granted.add(hold);
    }

    @Override
    public void startable(Hold hold) {
        note("startable");
        startable.add(hold);
    }

    @Override
    public void lost(Hold hold, Loss why) {
        note("lost");
        if (givesBack) {
            hold.release();
        }
    }

    /** Releases lost holds at once from now on, so that the claim goes on. */
    void giveBackWhatIsLost() {
        givesBack = true;
    }

    private synchronized void note(String what) {
        heard.add(what);
        threads.add(Thread.currentThread());
    }

    /** Waits for the next granted hold that this method has not returned yet. */
    Hold awaitGranted() throws InterruptedException {
        return await(granted, "granted");
    }

    /** Waits for the next startable hold that this method has not returned yet. */
    Hold awaitStartable() throws InterruptedException {
        return await(startable, "startable");
    }

    private Hold await(BlockingQueue<Hold> queue, String what) throws InterruptedException {
        Hold hold = queue.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (hold == null) {
            throw new AssertionError("Nothing was " + what + " within " + timeout + "; heard so far: " + heard());
        }
        return hold;
    }

    synchronized List<String> heard() {
        return List.copyOf(heard);
    }

    synchronized List<Thread> threads() {
        return List.copyOf(threads);
    }

    @Nullable
    RuntimeException tokenBeforeStartable() {
        return tokenBeforeStartable;
    }
}
