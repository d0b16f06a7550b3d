package dev.highlander;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ScriptedLocks.ScriptedHold;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Restart;
import dev.highlander.time.Time;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whatever one child, or its user, is stuck in: the children of other keys are stopped when these are lost. */
class KeyIsolationTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    private final ScriptedLocks locks = new ScriptedLocks(Time.system());
    private final Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
    private final CountDownLatch stuck = new CountDownLatch(1);
    private final CountDownLatch letGo = new CountDownLatch(1);

    private Singleton other;
    private Claimant otherClaimant;
    private ScriptedHold otherHold;

    @BeforeEach
    void startTheOther() throws InterruptedException {
        other = highlander.start(ChildSpec.task("other", () -> new CountDownLatch(1).await()));
        otherClaimant = locks.nextClaim();
        otherHold = locks.grantTo(otherClaimant);
        assertThat(other.awaitRunning(LONG)).isTrue();
    }

    @AfterEach
    void closeTheOther() {
        letGo.countDown();
        other.close();
    }

    private void assertThatTheOtherIsStoppedWhenItsKeyIsLost() throws InterruptedException {
        assertThat(stuck.await(120, SECONDS)).isTrue();
        otherClaimant.lost(otherHold, Loss.DISCONNECTED);
        assertThat(otherHold.awaitReleased()).isTrue();
    }

    private void stickUntilLetGo() {
        stuck.countDown();
        awaitLetGo();
    }

    private void awaitLetGo() {
        boolean interrupted = false;
        while (true) {
            try {
                letGo.await();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** As a file channel does whose disk has gone away: it is closed by the interrupt, which waits for that. */
    private final class DeadFile extends AbstractInterruptibleChannel {
        private final CountDownLatch reading = new CountDownLatch(1);

        void read() {
            begin();
            reading.countDown();
            awaitLetGo(); // if the thread ended at its interrupt, the JDK might not find the channel to close
        }

        @Override
        protected void implCloseChannel() {
            stickUntilLetGo();
        }
    }

    @Test
    void no_stop_is_held_up_by_an_interrupt_that_waits_for_a_file_system() throws Exception {
        DeadFile file = new DeadFile();
        Singleton first = highlander.start(ChildSpec.task("reads", file::read));
        Claimant claimant = locks.nextClaim();
        ScriptedHold hold = locks.grantTo(claimant);
        assertThat(file.reading.await(120, SECONDS)).isTrue();

        claimant.lost(hold, Loss.DISCONNECTED);

        assertThatTheOtherIsStoppedWhenItsKeyIsLost();
        letGo.countDown();
        first.close();
    }

    @Test
    void no_stop_is_held_up_by_a_thread_factory_that_blocks() throws Exception {
        Singleton first = highlander.start(
                ChildSpec.task("late", () -> new CountDownLatch(1).await()).threads(work -> {
                    stickUntilLetGo();
                    return new Thread(work);
                }));
        locks.grantTo(locks.nextClaim());

        assertThatTheOtherIsStoppedWhenItsKeyIsLost();
        letGo.countDown();
        first.close();
    }

    @Test
    void no_stop_is_held_up_by_what_depends_on_the_end_of_a_singleton() throws Exception {
        Singleton first = highlander.start(ChildSpec.task("done", () -> {}).restart(Restart.NEVER));
        var _ = first.closed().thenRun(this::stickUntilLetGo);
        locks.grantTo(locks.nextClaim());

        assertThatTheOtherIsStoppedWhenItsKeyIsLost();
    }
}
