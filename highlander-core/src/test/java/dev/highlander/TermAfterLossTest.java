package dev.highlander;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ScriptedLocks.ScriptedHold;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A term is over when its key is known to be lost, however much of the lease is left; in an orderly stop it is not. */
class TermAfterLossTest {
    private final ScriptedLocks locks = new ScriptedLocks(Time.system());
    private final CompletableFuture<Term> running = new CompletableFuture<>();
    private final CompletableFuture<Boolean> heldWhenStopped = new CompletableFuture<>();
    private final Semaphore mayEnd = new Semaphore(0);

    /** It says when it is interrupted, and takes its time then. */
    private ChildSpec child(Highlander highlander) {
        return highlander.task("child", term -> {
            running.complete(term);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                heldWhenStopped.complete(term.isHeld());
                mayEnd.acquireUninterruptibly();
            }
        });
    }

    @Test
    void a_term_is_not_held_in_the_stop_that_a_loss_forces() throws Exception {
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
            mayEnd.release();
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
        awaitEnd(term);
        assertThat(singleton.state()).isEqualTo(State.STOPPING);
        mayEnd.release();
        singleton.close();
    }

    /** A silent lock service reports no loss. Work that waits for it ends only when its term does, which must be before the halt. */
    @ParameterizedTest
    @CsvSource({"loop, false", "loop, true", "component, false", "component, true", "tree, false", "tree, true"})
    void a_term_ends_when_its_lease_runs_out_during_an_orderly_stop(String kind, boolean closes) throws Exception {
        ScriptedLocks silent = new ScriptedLocks(Time.system(), Duration.ofHours(1));
        Highlander highlander = Highlander.with(silent).whenStuck(WhenStuck.REPORT);
        Singleton singleton = highlander.start(slowToStop(kind, highlander).shutdown(Shutdown.forEver()));
        ScriptedHold hold = silent.grantTo(silent.nextClaim());
        try {
            Term term = running.get(120, SECONDS);
            assertThat(singleton.awaitRunning(Duration.ofMinutes(2))).isTrue();
            if (closes) {
                new Thread(singleton::close).start();
            } else {
                singleton.stepDown(Duration.ofHours(1));
            }
            assertThat(heldWhenStopped.get(120, SECONDS)).isTrue();

            hold.deadBy = Time.system().nanos() + Duration.ofMinutes(15).toNanos(); // too little for a stop
            ((OpenSingleton) singleton).runner().tick();

            awaitEnd(term);
            assertThat(hold.isReleased()).isFalse();
        } finally {
            mayEnd.release();
            singleton.close();
        }
    }

    private ChildSpec slowToStop(String kind, Highlander highlander) {
        if (kind.equals("loop")) {
            return child(highlander);
        }
        ChildSpec component = ChildSpec.component(
                "child", () -> running.complete(Term.current().orElseThrow()), () -> {
                    heldWhenStopped.complete(running.join().isHeld());
                    mayEnd.acquireUninterruptibly();
                });
        return kind.equals("tree")
                ? ChildSpec.tree("tree", Supervisor.oneForOne(component.shutdown(Shutdown.forEver())))
                : component;
    }

    private static void awaitEnd(Term term) {
        long end = Time.system().nanos() + SECONDS.toNanos(20);
        while (term.isHeld()) {
            assertThat(Time.system().nanos()).isLessThan(end);
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void a_start_on_a_closed_lock_service_is_refused_at_once() {
        locks.condition = Condition.closed();
        assertThatThrownBy(() -> Highlander.with(locks).start(ChildSpec.task("child", () -> {})))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed");
    }
}
