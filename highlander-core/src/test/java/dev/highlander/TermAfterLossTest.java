package dev.highlander;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ScriptedLocks.ScriptedHold;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** A term is over when its key is known to be lost, however much of the lease is left; in an orderly stop it is not. */
class TermAfterLossTest {
    private final ScriptedLocks locks = new ScriptedLocks(Time.system());
    private final CompletableFuture<Term> running = new CompletableFuture<>();
    private final CompletableFuture<Boolean> heldWhenStopped = new CompletableFuture<>();
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    /** It says when it is interrupted, and takes its time then. */
    private ChildSpec child(Highlander highlander) {
        return highlander.task("child", term -> {
            running.complete(term);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                heldWhenStopped.complete(term.isHeld());
                mayEnd.await();
            }
        });
    }

    @Test
    void it_is_not_held_in_the_stop_that_a_loss_forces() throws Exception {
        Highlander highlander = Highlander.with(locks);
        try (Singleton singleton = highlander.start(child(highlander))) {
            Claimant claimant = locks.nextClaim();
            ScriptedHold hold = locks.grantTo(claimant);
            Term term = running.get(120, SECONDS);
            assertThat(term.isHeld()).isTrue();
            claimant.lost(hold, Loss.REVOKED);
            assertThat(heldWhenStopped.get(120, SECONDS)).isFalse();
            assertThatThrownBy(term::ensureHeld).isInstanceOf(NotHeldException.class);
            assertThat(term.remaining()).isEqualTo(Duration.ZERO);
            mayEnd.countDown();
            assertThat(hold.awaitReleased()).isTrue();
            assertThat(singleton.state()).isNotEqualTo(State.CLOSED);
        }
    }

    @Test
    void in_an_orderly_stop_it_is_held_until_the_child_is_down_or_the_key_is_lost() throws Exception {
        Highlander highlander = Highlander.with(locks);
        Singleton singleton = highlander.start(child(highlander));
        Claimant claimant = locks.nextClaim();
        ScriptedHold hold = locks.grantTo(claimant);
        Term term = running.get(120, SECONDS);
        singleton.stepDown(Duration.ofHours(1));
        assertThat(heldWhenStopped.get(120, SECONDS)).isTrue();
        assertThat(term.isHeld()).isTrue();
        claimant.lost(hold, Loss.DISCONNECTED);
        long end = Time.system().nanos() + SECONDS.toNanos(20);
        while (term.isHeld()) {
            assertThat(Time.system().nanos()).isLessThan(end);
            Thread.onSpinWait();
        }
        assertThat(singleton.state()).isEqualTo(State.STOPPING);
        mayEnd.countDown();
        singleton.close();
    }

    @Test
    void a_start_on_a_closed_lock_service_is_refused_at_once() {
        locks.condition = Condition.closed();
        assertThatThrownBy(() -> Highlander.with(locks).start(ChildSpec.task("child", () -> {})))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed");
    }
}
