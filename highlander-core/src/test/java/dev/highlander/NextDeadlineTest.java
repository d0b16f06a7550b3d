package dev.highlander;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/**
 * The next deadline is watched even if a decision fails, as for lack of memory. Otherwise a child would run on beyond its lease, and
 * one that ignores its stop would never be killed.
 */
class NextDeadlineTest {
    private final AtomicBoolean poor = new AtomicBoolean();

    private void spendMemory() {
        if (poor.getAndSet(false)) {
            throw new OutOfMemoryError("Java heap space");
        }
    }

    private final class PoorHold implements Hold {
        private volatile long deadBy = Time.system().nanos() + 60_000_000_000L;

        @Override
        public Key key() {
            return Key.of("child");
        }

        @Override
        public long token() {
            return 1;
        }

        @Override
        public long startNotBefore() {
            return 0;
        }

        @Override
        public long deadBy() {
            spendMemory();
            return deadBy;
        }

        @Override
        public void release() {}
    }

    @Test
    void a_child_is_stopped_when_its_lease_ends() throws Exception {
        CountDownLatch stopped = new CountDownLatch(1);
        ScriptedLocks locks = new ScriptedLocks(Time.system());
        Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
        try (Singleton singleton = highlander.start(ChildSpec.task("child", () -> {
            try {
                new CountDownLatch(1).await();
            } finally {
                stopped.countDown();
            }
        }))) {
            PoorHold hold = new PoorHold();
            Claimant claimant = locks.nextClaim();
            claimant.granted(hold);
            claimant.startable(hold);
            assertThat(singleton.awaitRunning(Duration.ofMinutes(2))).isTrue();

            hold.deadBy = Time.system().nanos() + 24_000_000_000L; // of a lease of a minute: time to stop
            poor.set(true);
            claimant.startable(hold); // whatever is told

            assertThat(stopped.await(120, SECONDS)).isTrue();
        }
    }

    /** The system's, which fails once when it is asked what time it is. */
    private final class PoorTime implements Time {
        @Override
        public long nanos() {
            spendMemory();
            return Time.system().nanos();
        }

        @Override
        public long leap() {
            return 0;
        }

        @Override
        public Instant instant() {
            return Instant.now();
        }

        @Override
        public Agenda agenda(String name) {
            return Time.system().agenda(name);
        }

        @Override
        public Fork fork(String name, Runnable work) {
            return Time.system().fork(name, work);
        }
    }

    /** It ends when it is killed only, and the time for that is not noticed at first. */
    private final class Deaf implements Child {
        private final CompletableFuture<Exit> ended = new CompletableFuture<>();

        @Override
        public CompletionStage<Exit> ended() {
            return ended;
        }

        @Override
        public void stop(StopReason why, long killBy) {
            poor.set(true);
        }

        @Override
        public void kill(StopReason why) {
            ended.complete(Exit.stopped());
        }

        @Override
        public boolean isPrompt() {
            return true;
        }
    }

    @Test
    void a_child_is_killed_when_its_grace_is_over() throws Exception {
        Supervisor supervisor = oneForOne(
                        ChildSpec.of("child", Deaf::new).shutdown(Shutdown.grace(Duration.ofMillis(100))))
                .time(new PoorTime())
                .start();
        CompletableFuture<Void> closed =
                CompletableFuture.runAsync(supervisor::close, work -> new Thread(work).start());
        assertThat(closed).succeedsWithin(Duration.ofMinutes(2));
    }
}
