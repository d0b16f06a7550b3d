package dev.highlander;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ScriptedLocks.ScriptedHold;
import dev.highlander.internal.singleton.JvmHalt;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * The thread that starts a child comes late if its process freezes right after the start is decided. If the lease is over by then, the
 * child must not start, because another node's child may be running.
 */
class LateStartTest {
    private final BlockingQueue<Runnable> starts = new LinkedBlockingQueue<>();
    private final AtomicInteger started = new AtomicInteger();
    private final ScriptedLocks locks = new ScriptedLocks(new FrozenForks());

    private final AtomicInteger withdrawn = new AtomicInteger();
    private final JvmHalt halts = new JvmHalt() {
        @Override
        public Consumer<String> prepare(Predicate<Thread> isStuck) {
            return why -> {};
        }

        @Override
        public void now() {
            // as after any freeze that outlasts the lease; here it would end the tests
        }
    };

    private Singleton open() {
        locks.whenWithdrawn = withdrawn::incrementAndGet;
        return Highlander.with(locks).halt(halts).start(ChildSpec.of("child", () -> {
            started.incrementAndGet();
            throw new AssertionError("started");
        }));
    }

    @Test
    void a_child_is_not_started_once_its_lease_is_over() throws Exception {
        Singleton singleton = open();
        ScriptedHold hold = locks.grantTo(locks.nextClaim());
        Runnable start = starts.poll(120, SECONDS);
        hold.deadBy = 0;
        start.run();

        assertThat(hold.awaitReleased()).isTrue();
        await(singleton, State.STANDBY);
        assertThat(withdrawn).as("still in the queue: this is no failure").hasValue(0);
        assertThat(started).hasValue(0);
        singleton.close();
    }

    @Test
    void a_child_is_not_started_once_it_is_to_be_stopped() throws Exception {
        Singleton singleton = open();
        Claimant claimant = locks.nextClaim();
        ScriptedHold hold = locks.grantTo(claimant);
        Runnable start = starts.poll(120, SECONDS);
        claimant.lost(hold, Loss.DISCONNECTED);
        await(singleton, State.STOPPING);
        start.run();

        assertThat(hold.awaitReleased()).isTrue();
        await(singleton, State.STANDBY);
        assertThat(withdrawn).hasValue(0);
        assertThat(started).hasValue(0);
        singleton.close();
    }

    private static void await(Singleton singleton, State state) throws InterruptedException {
        BlockingQueue<State> seen = new LinkedBlockingQueue<>();
        var _ = singleton.listen(transition -> seen.add(transition.to()));
        while (singleton.state() != state) {
            assertThat(seen.poll(120, SECONDS)).isNotNull();
        }
    }

    /** The system's, but what is forked is left to the test. */
    private final class FrozenForks implements Time {
        private final Time real = Time.system();

        @Override
        public long nanos() {
            return real.nanos();
        }

        @Override
        public long leap() {
            return real.leap();
        }

        @Override
        public Instant instant() {
            return real.instant();
        }

        @Override
        public Agenda agenda(String name) {
            return real.agenda(name);
        }

        @Override
        public Fork fork(String name, Runnable work) {
            if (name.endsWith("-start")) {
                starts.add(work);
                return () -> {};
            }
            return real.fork(name, work);
        }
    }
}
