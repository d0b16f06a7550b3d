package dev.highlander.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Subscription;
import dev.highlander.testkit.LocksContract.Ability;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Assumptions;

/** The helpers that all parts of {@link LocksContract} share. */
abstract class ContractBase {

    abstract Locks open(String node) throws Exception;

    abstract Locks openInAnotherNamespace(String node) throws Exception;

    protected abstract Duration patience();

    protected abstract int turns();

    protected abstract Set<Ability> expectedAbilities();

    abstract Key key(String text);

    abstract Recorder claim(Locks locks, Key key);

    /** Ends the test if the service lacks the ability. The test fails if the ability is expected, and is skipped otherwise. */
    final void needs(Ability ability, boolean isPresent, String lack) {
        if (!isPresent && expectedAbilities().contains(ability)) {
            throw new AssertionError("expectedAbilities() lists " + ability + ", but " + lack);
        }
        Assumptions.assumeTrue(isPresent, lack);
    }

    /** Waits until each service has tried for all its keys, by letting it grant a later claim. */
    final void oneRoundOf(Locks... services) throws InterruptedException {
        for (Locks service : services) {
            Recorder scratch = claim(service, key("scratch-" + UUID.randomUUID()));
            scratch.awaitGranted();
            scratch.end();
        }
    }

    final void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(patience().toNanos(), TimeUnit.NANOSECONDS))
                    .as("came within %s", patience())
                    .isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError("Interrupted while waiting.", e);
        }
    }

    final <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(patience().toNanos(), TimeUnit.NANOSECONDS);
    }

    final void awaitReady(Locks locks) throws InterruptedException {
        BlockingQueue<Condition> heard = new LinkedBlockingQueue<>();
        Subscription subscription = locks.listen(heard::add);
        if (locks.condition().phase() != Condition.Phase.READY) {
            awaitHeard(heard, condition -> condition.phase() == Condition.Phase.READY);
        }
        subscription.close();
    }

    final void awaitHeard(BlockingQueue<Condition> heard, Predicate<Condition> wanted) throws InterruptedException {
        Condition next;
        do {
            next = heard.poll(patience().toNanos(), TimeUnit.NANOSECONDS);
            assertThat(next).as("a condition within %s", patience()).isNotNull();
        } while (!wanted.test(next));
    }

    /** A claimant for tests that need only the grant. */
    interface OnGrant extends Claimant {
        @Override
        default void startable(Hold hold) {}

        @Override
        default void lost(Hold hold, Loss why) {}
    }

    /** Blocks a service's thread. */
    final class Blocker implements OnGrant {
        private final CountDownLatch blocked = new CountDownLatch(1);
        private final CountDownLatch mayGoOn = new CountDownLatch(1);
        private final Claim claim;

        Blocker(Locks locks) {
            claim = locks.claim(key("blocks-" + UUID.randomUUID()), this);
            await(blocked);
        }

        @Override
        public void granted(Hold hold) {
            blocked.countDown();
            await(mayGoOn);
            hold.release();
        }

        /** Returns even while the service's thread is blocked. */
        void end() {
            claim.withdraw();
            mayGoOn.countDown();
        }
    }
}
