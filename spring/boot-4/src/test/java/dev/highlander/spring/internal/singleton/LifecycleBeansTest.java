package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.request.Trouble;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.LocksHealth;
import dev.highlander.spring.Log;
import dev.highlander.spring.internal.SetupException;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.data.mongodb.core.messaging.MessageListenerContainer;

/** Singletons that are lifecycle beans. Spring would start such a bean on every instance, together with a lifecycle that uses it. */
@Tag("slow")
class LifecycleBeansTest {
    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);

    @Test
    void a_singleton_that_spring_would_start_with_its_user_is_refused() {
        Fakes.on(locks)
                .withBean(Poller.class)
                .withBean("consumer", Consumer.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContaining("\"consumer\" starts by itself"));
    }

    @Test
    void a_singleton_that_spring_would_start_with_a_lazy_user_is_refused() {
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

    @Test
    @Tag("thorough")
    void a_lifecycle_that_has_stopped_by_itself_is_reported_and_keeps_its_key() {
        locks.automatic();
        Container container = new Container();
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.on(locks).withBean(Container.class, () -> container).run(context -> {
                await().atMost(Duration.ofMinutes(2)).until(() -> container.seen);

                container.running = false;

                assertThat(log.awaits("has stopped by itself")).contains("keeps its key");
                LocksHealth.Report health = context.getBean(LocksHealth.class).report();
                assertThat(health.up()).isTrue();
                assertThat(health.details())
                        .containsEntry("stopped", List.of("orders"))
                        .doesNotContainKey("problems");
                assertThat(NodeHealth.troubleOf(
                                context.getBean(Highlander.class).singletons().get(0)))
                        .contains(Trouble.STOPPED);
                assertThat(locks.holds().get(0).isReleased()).isFalse();
            });
        }
        assertThat(locks.holds().get(0).isReleased()).isTrue();
    }

    @Test
    void a_lifecycle_that_runs_without_its_key_is_a_problem_but_is_left_alone() {
        Fakes.on(locks).withBean(Poller.class).run(context -> {
            LocksHealth health = context.getBean(LocksHealth.class);

            context.start();

            await().atMost(Duration.ofMinutes(2))
                    .until(() -> health.report().details().containsKey("problems"));
            assertThat(context.getBean(Poller.class).isRunning()).isTrue();
            context.getBean(Poller.class).stop();
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> !health.report().details().containsKey("problems"));
        });
    }

    @Test
    void a_callback_after_the_grace_releases_the_key() {
        callBackLate(false);
    }

    @Test
    void a_callback_after_an_interrupted_stop_releases_the_key() {
        callBackLate(true);
    }

    private void callBackLate(boolean stopIsInterrupted) {
        locks.automatic();
        Fakes.on(locks).withBean(SlowListener.class, stopIsInterrupted).run(context -> {
            Singleton singleton = context.getBean(Highlander.class).singletons().get(0);
            assertThat(singleton.awaitRunning(Duration.ofMinutes(2))).isTrue();
            singleton.stepDown(Duration.ofMinutes(10));
            await().atMost(Duration.ofMinutes(2)).until(() -> singleton.state() == State.STUCK);
            assertThat(locks.holds().get(0).isReleased()).isFalse();

            context.getBean(SlowListener.class).lastMessage.complete(null);

            await().atMost(Duration.ofSeconds(30)).until(locks.holds().get(0)::isReleased);
        });
    }

    @ClusterSingleton(value = "slow", grace = "0s")
    static class SlowListener extends Engine implements SmartLifecycle {
        final CompletableFuture<Void> lastMessage = new CompletableFuture<>();
        private final boolean blocks;

        SlowListener(boolean blocks) {
            this.blocks = blocks;
        }

        @Override
        public boolean isAutoStartup() {
            return false;
        }

        @Override
        public void stop(Runnable callback) {
            stop();
            var _ = lastMessage.thenRun(callback);
            try {
                new CountDownLatch(blocks ? 1 : 0).await();
            } catch (InterruptedException e) {
                if (blocks) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }

    @Test
    void a_container_for_change_streams_gets_a_warning() {
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.on(locks)
                    .withBean(Changes.class)
                    .run(context -> assertThat(context).hasNotFailed());

            assertThat(log.all()).anyMatch(line -> line.contains("watch()"));
        }
    }

    @Test
    void an_unknown_listener_container_gets_a_warning() {
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.on(locks)
                    .withBean(ChannelListenerContainer.class)
                    .run(context -> assertThat(context).hasNotFailed());

            assertThat(log.all())
                    .filteredOn(line -> line.contains("ChildSpec.component"))
                    .hasSize(1);
        }
    }

    @ClusterSingleton("channel")
    static class ChannelListenerContainer extends Engine {}

    @ClusterSingleton("changes")
    static class Changes extends Engine implements MessageListenerContainer {}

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

    @ClusterSingleton("orders")
    private static final class Container implements SmartLifecycle {
        volatile boolean running;
        volatile boolean seen;

        @Override
        public boolean isAutoStartup() {
            return false;
        }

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
            if (runs && Thread.currentThread().getName().startsWith("highlander-watch")) {
                seen = true;
            }
            return runs;
        }
    }
}
