package dev.highlander.testkit;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** In automatic mode, a grant comes on another thread. So a test may act while the claimant is still hearing of it. */
class FakeLocksTest {
    private static final Key KEY = Key.of("child");

    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final CountDownLatch hears = new CountDownLatch(1);
    private final CountDownLatch mayGoOn = new CountDownLatch(1);
    private volatile boolean withdrawn;

    /** Releases a hold that arrives after its claim was withdrawn, as a singleton does. */
    private final class Slow implements Claimant {
        @Override
        public void granted(Hold hold) {
            hears.countDown();
            try {
                mayGoOn.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            heard.add("granted");
            if (withdrawn) {
                hold.release();
            }
        }

        @Override
        public void startable(Hold hold) {
            heard.add("startable");
        }

        @Override
        public void lost(Hold hold, Loss why) {
            heard.add("lost");
        }
    }

    @Test
    void a_loss_comes_after_its_grant() throws Exception {
        try (ManualTime time = ManualTime.running()) {
            FakeLocks locks = FakeLocks.withoutLease(time).automatic();
            var _ = locks.claim(KEY, new Slow());
            assertThat(hears.await(120, SECONDS)).isTrue();

            locks.giveToOther(KEY, "other");
            mayGoOn.countDown();

            assertThat(heard.poll(120, SECONDS)).isEqualTo("granted");
            assertThat(heard.poll(120, SECONDS)).isEqualTo("startable");
            assertThat(heard.poll(120, SECONDS)).isEqualTo("lost");
        }
    }

    @Test
    void closing_waits_for_a_grant_that_is_on_its_way() throws Exception {
        try (ManualTime time = ManualTime.running()) {
            FakeLocks locks = FakeLocks.withoutLease(time).automatic();
            Claim claim = locks.claim(KEY, new Slow());
            assertThat(hears.await(120, SECONDS)).isTrue();
            withdrawn = true;
            claim.withdraw();

            FutureTask<?> closing = new FutureTask<>(locks::close, null);
            Thread closer = new Thread(closing);
            closer.start();
            await().atMost(120, SECONDS).until(() -> closer.getState() != Thread.State.RUNNABLE);
            mayGoOn.countDown();

            closing.get(120, SECONDS);
            assertThat(locks.holds()).singleElement().matches(FakeLocks.FakeHold::isReleased);
        }
    }
}
