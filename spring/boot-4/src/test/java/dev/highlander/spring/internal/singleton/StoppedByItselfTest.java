package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.lock.Lease;
import dev.highlander.spring.Log;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.context.SmartLifecycle;

/** A lifecycle bean that had stopped by itself, such as a listener container after an error, kept its key without a word. */
class StoppedByItselfTest {
    @Test
    void a_lifecycle_that_has_stopped_by_itself_is_told_in_the_log_and_can_be_closed() throws Exception {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();
        Container container = new Container();
        LifecycleService service = new LifecycleService(container, Duration.ofMillis(10));
        try (Log log = Log.of("dev.highlander.spring");
                Singleton singleton = Highlander.with(locks)
                        .withoutShutdownHook()
                        .start(ChildSpec.of("orders", new OneCallStart<>("orders", service, container::start)))) {
            assertThat(singleton.awaitRunning(Duration.ofMinutes(2))).isTrue();
            await().atMost(Duration.ofMinutes(2)).until(() -> container.seen);

            container.running = false;

            assertThat(log.awaits("has stopped by itself")).contains("This instance keeps its key");
            assertThat(singleton.state()).isEqualTo(State.RUNNING);
        }
        assertThat(locks.holds().get(0).isReleased()).isTrue();
    }

    private static final class Container implements SmartLifecycle {
        volatile boolean running;
        volatile boolean seen;

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
        }

        /** Calls back only if there was something to stop, as Spring allows. */
        @Override
        public void stop(Runnable callback) {
            if (running) {
                running = false;
                callback.run();
            }
        }

        @Override
        public boolean isRunning() {
            boolean runs = running;
            if (runs) {
                seen = true;
            }
            return runs;
        }
    }
}
