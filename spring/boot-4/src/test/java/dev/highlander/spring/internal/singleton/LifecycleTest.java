package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.Transition;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderCustomizer;
import dev.highlander.spring.HighlanderSchedulingAutoConfiguration;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;

/** When singletons are started and stopped, and who hears of it. */
class LifecycleTest {
    private final Ran ran = new Ran();

    @Test
    void singletons_stop_before_what_they_use_and_the_locks_are_closed_after_them() throws Exception {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();
        Fakes.on(locks)
                .withBean(Ran.class, () -> ran)
                .withBean(Pool.class)
                .withBean(Listener.class)
                .withBean(UsesThem.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(List.of(ran.next(), ran.next())).containsExactly("listener started", "loop began");
                });

        assertThat(List.of(ran.next(), ran.next(), ran.next()))
                .containsExactly("loop ended", "listener stopped", "pool closed");
        assertThat(locks.holds()).hasSize(1).allMatch(FakeLocks.FakeHold::isReleased);
        assertThat(locks.condition().phase()).isEqualTo(Condition.Phase.CLOSED);
    }

    @Test
    void singletons_stop_before_what_they_use_in_the_same_phase_whoever_is_between() throws Exception {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();
        Fakes.on(locks)
                .withBean(Ran.class, () -> ran)
                .withBean(LastListener.class)
                .withBean(Between.class)
                .withBean(UsesIndirectly.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(List.of(ran.next(), ran.next())).containsExactly("listener started", "loop began");
                });

        assertThat(List.of(ran.next(), ran.next())).containsExactly("loop ended", "listener stopped");
    }

    @Test
    void singletons_stop_when_the_start_of_the_application_fails_after_theirs() throws Exception {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();
        Fakes.on(locks)
                .withBean(Ran.class, () -> ran)
                .withBean(UsesNothing.class)
                .withBean(FailsAtTheEnd.class)
                .run(context -> assertThat(context).hasFailed());

        assertThat(List.of(ran.next(), ran.next())).containsExactly("loop began", "loop ended");
        assertThat(locks.holds()).hasSize(1).allMatch(FakeLocks.FakeHold::isReleased);
        assertThat(locks.condition().phase()).isEqualTo(Condition.Phase.CLOSED);
    }

    @Test
    void the_jvm_outlives_a_singleton_that_ends_the_application() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        Fakes.granted()
                .withBean(Ran.class, () -> ran)
                .withBean(Listener.class)
                .withBean(EndsTheApplication.class, () -> new EndsTheApplication(ran, end))
                .run(context -> {
                    assertThat(ran.next()).isEqualTo("listener started");
                    assertThat(ran.next()).isEqualTo("listener stopped");
                    assertThat(ran.next()).isEqualTo("application closed, interrupted");
                    assertThat(nonDaemons("highlander-stop ends")).hasSize(1);

                    end.countDown();

                    await().atMost(Duration.ofMinutes(2))
                            .until(() -> nonDaemons("highlander-stop ends").isEmpty());
                });
    }

    @Test
    void the_start_of_the_application_does_not_wait_for_the_key() {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);
        Fakes.on(locks)
                .withBean(Ran.class, () -> ran)
                .withBean(UsesNothing.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    Singleton singleton =
                            context.getBean(Highlander.class).singletons().get(0);
                    assertThat(singleton.state()).isEqualTo(State.STANDBY);
                    assertThat(ran.isEmpty()).isTrue();

                    await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(Key.of("nothing")) == 1);
                    locks.grant(Key.of("nothing"));

                    assertThat(singleton.awaitRunning(Duration.ofMinutes(2))).isTrue();
                });
    }

    @Test
    void an_application_without_a_server_lives_for_as_long_as_it_stands_by() {
        await().atMost(Duration.ofMinutes(2)).until(() -> keepingAlive().isEmpty()); // of an earlier test
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);
        Fakes.on(locks)
                .withBean(Ran.class, () -> ran)
                .withBean(UsesNothing.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(keepingAlive()).hasSize(1);
                });

        await().atMost(Duration.ofMinutes(2)).until(() -> keepingAlive().isEmpty());
    }

    @Test
    void one_without_singletons_is_not_kept_alive() {
        Fakes.granted()
                .run(context -> await().atMost(Duration.ofMinutes(2))
                        .until(() -> keepingAlive().isEmpty()));
    }

    private static List<Thread> keepingAlive() {
        return nonDaemons("highlander-keep-alive");
    }

    private static List<Thread> nonDaemons(String name) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(name) && !thread.isDaemon())
                .toList();
    }

    @Test
    void singletons_run_where_all_beans_are_made_as_late_as_can_be() {
        Fakes.granted()
                .withBean(Ran.class, () -> ran)
                .withBean(UsesNothing.class)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(ran.next()).isEqualTo("loop began");
                });
    }

    @Test
    void every_transition_is_an_event_of_the_application() {
        Fakes.granted()
                .withBean(Ran.class, () -> ran)
                .withBean(UsesNothing.class)
                .withBean(Hears.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    Hears hears = context.getBean(Hears.class);
                    assertThat(hears.running.await(120, TimeUnit.SECONDS)).isTrue();
                    assertThat(hears.heard)
                            .extracting(Transition::to)
                            .containsExactly(State.SETTLING, State.STARTING, State.RUNNING);
                });
    }

    @Test
    void customizers_change_what_singletons_are_started_by() {
        Fakes.granted()
                .withBean(Ran.class, () -> ran)
                .withBean(FailsOnce.class)
                .withBean(
                        HighlanderCustomizer.class,
                        () -> highlander -> highlander.restartInPlace(3, Duration.ofMinutes(1)))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(ran.next()).isEqualTo("in term 1");
                    assertThat(ran.next()).isEqualTo("in term 1");
                });
    }

    @Test
    void nothing_of_it_runs_where_it_is_not_enabled() {
        Fakes.plain()
                .withBean(Ran.class, () -> ran)
                .withBean(UsesNothing.class)
                .withPropertyValues("highlander.enabled=false")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context)
                            .doesNotHaveBean(Highlander.class)
                            .doesNotHaveBean(Locks.class)
                            .doesNotHaveBean(SingletonsLifecycle.class);
                    assertThat(context.getBeansOfType(Object.class).keySet())
                            .filteredOn(name -> name.contains("highlander"))
                            .containsExactlyInAnyOrder( // they keep Spring from running the schedules of singletons
                                    HighlanderSchedulingAutoConfiguration.class.getName(),
                                    "highlanderScheduledProcessorInstaller");
                });
        assertThat(ran.isEmpty()).isTrue();
    }

    @Test
    void a_singleton_that_can_not_be_started_is_explained_once_in_the_log() {
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.granted()
                    .withBean(NeverStarts.class)
                    .withPropertyValues("highlander.backoff.first=1ms", "highlander.backoff.longest=2ms")
                    .run(context -> {
                        assertThat(context).hasNotFailed();
                        assertThat(log.awaits("could not be started")).contains("never-starts", "no port");
                        NeverStarts bean = context.getBean(NeverStarts.class);
                        assertThat(bean.twice.await(120, TimeUnit.SECONDS)).isTrue();
                    });
            assertThat(log.all())
                    .filteredOn(line -> line.contains("could not be started"))
                    .hasSize(1);
        }
    }

    /** Spring closes an {@link AutoCloseable} bean by default, which would move the end of singletons that the application started itself. */
    @Test
    void a_singleton_that_is_not_a_bean_outlives_the_bean_of_its_highlander() {
        Fakes.granted().run(context -> {
            try (Singleton relay =
                    context.getBean(Highlander.class).run("relay", term -> ran.untilInterrupted("relay"))) {
                assertThat(ran.next()).isEqualTo("relay began");

                ((DefaultListableBeanFactory) context.getBeanFactory()).destroySingleton("highlander");

                assertThat(relay.state()).isNotEqualTo(State.CLOSED);
            }
        });
    }

    record Pool(Ran ran) implements DisposableBean {
        @Override
        public void destroy() {
            ran.tell("pool closed");
        }
    }

    /** Something that is started and stopped by Spring in the last phase, too. */
    static class Listener implements SmartLifecycle {
        private final Ran ran;
        private volatile boolean running;

        Listener(Ran ran) {
            this.ran = ran;
        }

        @Override
        public void start() {
            running = true;
            ran.tell("listener started");
        }

        @Override
        public void stop() {
            running = false;
            ran.tell("listener stopped");
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE - 1;
        }
    }

    static final class LastListener extends Listener {
        LastListener(Ran ran) {
            super(ran);
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE;
        }
    }

    record Between(LastListener listener) {}

    record UsesIndirectly(Ran ran, Between between) {
        @ClusterSingleton("indirectly")
        void loop() throws InterruptedException {
            ran.untilInterrupted("loop");
        }
    }

    record FailsAtTheEnd(Ran ran) {
        @EventListener
        void on(ContextRefreshedEvent event) throws InterruptedException {
            ran.awaitAny();
            throw new IllegalStateException("on purpose");
        }
    }

    record UsesThem(Ran ran, Pool pool, Listener listener) {
        @ClusterSingleton("them")
        void loop() throws InterruptedException {
            ran.untilInterrupted("loop");
        }
    }

    record UsesNothing(Ran ran) {
        @ClusterSingleton("nothing")
        void loop() throws InterruptedException {
            ran.untilInterrupted("loop");
        }
    }

    /** On its own thread, as {@code SpringApplication.exit} does. */
    static class EndsTheApplication implements ApplicationContextAware {
        private final Ran ran;
        private final CountDownLatch end;
        private @Nullable ApplicationContext application;

        EndsTheApplication(Ran ran, CountDownLatch end) {
            this.ran = ran;
            this.end = end;
        }

        @Override
        public void setApplicationContext(ApplicationContext context) {
            application = context;
        }

        @ClusterSingleton("ends")
        void last() throws InterruptedException {
            ((ConfigurableApplicationContext) application).close();
            ran.tell("application closed, " + (Thread.interrupted() ? "interrupted" : "not interrupted"));
            end.await();
        }
    }

    static class FailsOnce {
        private final Ran ran;
        private boolean failed;

        FailsOnce(Ran ran) {
            this.ran = ran;
        }

        @ClusterSingleton("fails-once")
        void loop(Term term) throws InterruptedException {
            ran.tell("in term " + term.token());
            if (!failed) {
                failed = true;
                throw new IllegalStateException("on purpose");
            }
            new CountDownLatch(1).await();
        }
    }

    static class Hears {
        final List<Transition> heard = new CopyOnWriteArrayList<>();
        final CountDownLatch running = new CountDownLatch(1);

        @EventListener
        void on(Transition transition) {
            heard.add(transition);
            if (transition.to() == State.RUNNING) {
                running.countDown();
            }
        }
    }

    @ClusterSingleton("never-starts")
    static final class NeverStarts implements SmartLifecycle {
        final CountDownLatch twice = new CountDownLatch(2);

        @Override
        public boolean isAutoStartup() {
            return false;
        }

        @Override
        public void start() {
            twice.countDown();
            throw new IllegalStateException("no port");
        }

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }
}
