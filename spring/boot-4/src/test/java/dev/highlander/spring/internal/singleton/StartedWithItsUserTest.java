package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.internal.SetupException;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;

/**
 * Spring starts a plain lifecycle bean together with a lifecycle that uses it. So a singleton once ran on every instance, and so did
 * the engine of another one, only because Highlander had registered that it depends on its singletons.
 */
class StartedWithItsUserTest {
    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);

    @Test
    void a_singleton_that_spring_would_start_with_its_user_is_refused() {
        Fakes.on(locks)
                .withBean(Poller.class)
                .withBean("consumer", Consumer.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContaining("because the bean \"consumer\" starts by itself and depends on it"));
    }

    @Test
    void it_is_also_refused_if_its_user_is_made_late() {
        Fakes.on(locks)
                .withBean(Poller.class)
                .withBean("consumer", Consumer.class)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("the bean \"consumer\""));
    }

    @Test
    void what_a_singleton_starts_itself_is_not_started_by_spring() {
        Fakes.on(locks).withBean(Engine.class).withBean(Car.class).run(context -> {
            assertThat(context).hasNotFailed();
            Engine engine = context.getBean(Engine.class);
            assertThat(engine.isRunning()).isFalse();
            await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(Key.of("car")) == 1);

            locks.grant(Key.of("car"));

            await().atMost(Duration.ofMinutes(2)).until(engine::isRunning);
        });
    }

    static class Engine implements Lifecycle {
        private volatile boolean running;

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    @ClusterSingleton("poller")
    static class Poller extends Engine {}

    static class Consumer extends Engine implements SmartLifecycle {
        final Poller poller;

        Consumer(Poller poller) {
            this.poller = poller;
        }
    }

    @ClusterSingleton("car")
    static class Car implements SmartLifecycle {
        private final Engine engine;

        Car(Engine engine) {
            this.engine = engine;
        }

        @Override
        public boolean isAutoStartup() {
            return false;
        }

        @Override
        public void start() {
            engine.start();
        }

        @Override
        public void stop() {
            engine.stop();
        }

        @Override
        public boolean isRunning() {
            return engine.isRunning();
        }
    }
}
