package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import dev.highlander.spring.internal.SetupFailureAnalyzer;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** {@code @Scheduled} methods that run where a key is held. */
class ScheduledTest {
    private static final Key JOBS = Key.of("jobs");

    private final Ran ran = new Ran();
    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);

    private ApplicationContextRunner application(Class<?>... definitions) {
        return Fakes.on(locks)
                .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
                .withBean(Ran.class, () -> ran)
                .withUserConfiguration(Scheduling.class)
                .withUserConfiguration(definitions)
                .withPropertyValues("often=PT0.01S", "every-second=* * * * * *", "zone=Asia/Tokyo", "jobs=jobs");
    }

    @TestFactory
    Stream<DynamicTest> every_form_of_schedule_runs_once_the_key_is_granted_and_no_longer_once_it_is_lost() {
        return Stream.of(
                        Cron.class,
                        CronInZone.class,
                        FixedRate.class,
                        FixedDelay.class,
                        Once.class,
                        Several.class,
                        Composed.class,
                        OnClass.class,
                        OnBeanMethod.class,
                        RunnableJob.class,
                        Inherited.class,
                        ByInterface.class,
                        BehindClassProxy.class,
                        BehindInterfaceProxy.class,
                        LazyBean.class,
                        OnNamedScheduler.class,
                        OnConfiguredScheduler.class)
                .map(each -> DynamicTest.dynamicTest(
                        each.getSimpleName(), () -> new ScheduledTest().runsWhereTheKeyIsHeld(each)));
    }

    private void runsWhereTheKeyIsHeld(Class<?> form) {
        application(form).run(context -> {
            assertThat(context).hasNotFailed();
            await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(JOBS) == 1);
            assertThat(ran.isEmpty()).isTrue();

            locks.grant(JOBS);

            assertThat(ran.next()).startsWith("tick");
            assertThat(context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                    .isNotEmpty();
            locks.lose(JOBS, Loss.DISCONNECTED);
            await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(JOBS) == 1);
            assertThat(context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                    .isEmpty();
        });
    }

    @Test
    void schedules_run_on_virtual_threads_where_the_application_has_them() {
        locks.automatic();
        application(Threads.class)
                .withPropertyValues("spring.threads.virtual.enabled=true")
                .run(context -> assertThat(ran.next()).startsWith("VirtualThread"));
    }

    @Test
    void schedules_run_on_the_threads_that_the_application_has_for_them() {
        locks.automatic();
        application(Threads.class)
                .withPropertyValues("spring.task.scheduling.thread-name-prefix=mine-")
                .run(context -> assertThat(ran.next()).contains("mine-1"));
    }

    @Test
    void one_key_covers_all_methods_of_a_class_and_none_of_another() {
        application(Five.class, Everywhere.class).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(List.of(ran.next(), ran.next())).containsOnly("everywhere");
            await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(JOBS) == 1);
            assertThat(ran.isEmpty()).isTrue();
            assertThat(context.getBean(Highlander.class).singletons())
                    .extracting(Singleton::key)
                    .containsExactlyInAnyOrder(JOBS, Key.of("own"));

            locks.grant(JOBS);

            assertThat(List.of(ran.next(), ran.next(), ran.next(), ran.next()))
                    .containsExactlyInAnyOrder("one", "two", "three", "four");
            locks.grant(Key.of("own"));
            assertThat(ran.next()).isEqualTo("five");
        });
    }

    @Test
    void a_run_is_interrupted_when_the_key_is_lost_and_the_key_is_released_once_it_has_ended() {
        application(Unhurried.class).run(context -> {
            await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(JOBS) == 1);
            FakeLocks.FakeHold hold = locks.grant(JOBS);
            assertThat(ran.next()).isEqualTo("run began");
            try (Log log = Log.of("dev.highlander.job")) {
                locks.lose(JOBS, Loss.DISCONNECTED);

                assertThat(ran.next()).isEqualTo("run was interrupted");
                assertThat(hold.isReleased()).isFalse();
                context.getBean(Unhurried.class).end.countDown();
                assertThat(log.awaits("has not finished")).contains("run", "jobs", "its key is lost");
            }
            await().atMost(Duration.ofMinutes(2)).until(hold::isReleased);
        });
    }

    @Test
    void a_run_may_finish_when_the_application_stops() {
        locks.automatic();
        application(Unhurried.class).run(context -> {
            assertThat(ran.next()).isEqualTo("run began");
            Thread closing = ScheduledFixture.beginToClose(context, ScheduledFixture.singleton(context));

            context.getBean(Unhurried.class).end.countDown();

            closing.join();
            assertThat(ran.next()).isEqualTo("run finished");
            assertThat(ran.isEmpty()).isTrue();
        });
    }

    @Test
    void a_run_has_no_time_to_finish_where_spring_gives_none() {
        locks.automatic();
        application(OnClass.class)
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=0s")
                .run(context -> assertThat(ran.next()).startsWith("tick"));
    }

    @Test
    void a_run_can_end_its_application_without_waiting_for_itself() {
        locks.automatic();
        application(EndsTheApplication.class)
                .withConfiguration(AutoConfigurations.of(LifecycleAutoConfiguration.class))
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=1s") // Spring waits for the run itself
                .run(context -> {
                    assertThat(ran.next()).isEqualTo("closed, interrupted: true");
                    assertThat(context.isActive()).isFalse();
                });
    }

    @Test
    void a_method_never_runs_twice_at_once() {
        locks.automatic();
        application(Overlapping.class).run(context -> {
            assertThat(ran.next()).isEqualTo("slow");
            assertThat(List.of(ran.next(), ran.next(), ran.next())).containsOnly("other");
            context.getBean(Busy.class).end.countDown();
        });
    }

    @Test
    void nothing_runs_where_highlander_or_scheduling_is_off() {
        application(OnClass.class, Everywhere.class)
                .withPropertyValues("highlander.enabled=false")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(List.of(ran.next(), ran.next())).containsOnly("everywhere");
                });
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.on(locks)
                    .withBean(Ran.class, () -> ran)
                    .withUserConfiguration(Cron.class)
                    .run(context -> {
                        assertThat(context).hasNotFailed();
                        assertThat(context.getBean(Highlander.class).singletons())
                                .isEmpty();
                        assertThat(log.awaits("@EnableScheduling")).contains("The method tick of the bean");
                    });
        }
    }

    @Test
    void all_beans_may_be_lazy() {
        locks.automatic();
        application(OnClass.class)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> assertThat(ran.next()).startsWith("tick"));
    }

    @Test
    void what_spring_refuses_is_refused_at_the_start() {
        application(NoCron.class).run(context -> {
            assertThat(context).hasFailed();
            assertThat(new SetupFailureAnalyzer()
                            .analyze(context.getStartupFailure())
                            .getDescription())
                    .contains("The method tick", "6 fields");
        });
        application(TwoParameters.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("with parameters"));
        application(WithRestart.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("not for @Scheduled"));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    // Forms.

    /** What all of them have in common. */
    abstract static class Job {
        @Autowired
        Ran ran;

        void tell(Term term) {
            term.ensureHeld();
            ran.tell("tick of term " + term.token());
        }

        void tell(String what) {
            ran.tell(what);
        }
    }

    static class Cron extends Job {
        @Scheduled(cron = "${every-second}")
        @ClusterSingleton("jobs")
        void tick(Term term) {
            tell(term);
        }
    }

    static class CronInZone extends Job {
        @Scheduled(cron = "* * * * * *", zone = "${zone}")
        @ClusterSingleton("jobs")
        void tick(Term term) {
            tell(term);
        }
    }

    static class FixedRate extends Job {
        @Scheduled(fixedRate = 10, initialDelay = 1)
        @ClusterSingleton("jobs")
        void tick(Term term) {
            tell(term);
        }
    }

    static class FixedDelay extends Job {
        @Scheduled(fixedDelayString = "${often}")
        @ClusterSingleton("${jobs}")
        void tick(Term term) {
            tell(term);
        }
    }

    static class Once extends Job {
        @Scheduled(initialDelay = 10)
        @ClusterSingleton("jobs")
        void tick(Term term) {
            tell(term);
        }
    }

    static class Several extends Job {
        @Schedules({@Scheduled(fixedDelay = 10), @Scheduled(cron = "0 0 0 1 1 *")})
        @ClusterSingleton("jobs")
        void tick(Term term) {
            tell(term);
        }
    }

    @Scheduled(fixedDelay = 10)
    @Retention(RetentionPolicy.RUNTIME)
    @interface Often {}

    static class Composed extends Job {
        @Often
        @ClusterSingleton("jobs")
        void tick(Term term) {
            tell(term);
        }
    }

    @ClusterSingleton("jobs")
    static class OnClass extends Job {
        @Scheduled(fixedDelay = 10)
        void tick(Term term) {
            tell(term);
        }
    }

    static class Plain extends Job {
        @Scheduled(fixedDelay = 10)
        void tick(Term term) {
            tell(term);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OnBeanMethod {
        @Bean
        @ClusterSingleton("jobs")
        Plain plain() {
            return new Plain();
        }
    }

    @ClusterSingleton("jobs")
    static class RunnableJob extends Job implements Runnable {
        @Override
        @Scheduled(fixedDelay = 10)
        public void run() {
            tell("tick");
        }
    }

    static class Inherited extends OnClass {}

    interface Ticking {
        @Scheduled(fixedDelay = 10)
        @ClusterSingleton("jobs")
        default void tick() {
            tell("tick");
        }

        void tell(String what);
    }

    record ByInterface(Ran ran) implements Ticking {
        @Override
        public void tell(String what) {
            ran.tell(what);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class BehindClassProxy {
        @Bean
        @ClusterSingleton("jobs")
        Object job(Ran ran) {
            Plain target = new Plain();
            target.ran = ran;
            ProxyFactory proxy = new ProxyFactory(target);
            proxy.setProxyTargetClass(true);
            return proxy.getProxy();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class BehindInterfaceProxy {
        @Bean
        Ticking job(Ran ran) {
            return (Ticking) new ProxyFactory(new ByInterface(ran)).getProxy();
        }
    }

    @Lazy
    static class LazyBean extends OnClass {}

    @Configuration(proxyBeanMethods = false)
    static class OnNamedScheduler {
        @Bean
        TaskScheduler first() {
            return new ThreadPoolTaskScheduler();
        }

        @Bean
        TaskScheduler second() {
            return new ThreadPoolTaskScheduler();
        }

        @Bean
        Named named() {
            return new Named();
        }
    }

    static class Named extends Job {
        @Scheduled(fixedDelay = 10, scheduler = "second")
        @ClusterSingleton("jobs")
        void tick() {
            assertThat(Thread.currentThread().getName()).startsWith("second-");
            tell("tick");
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OnConfiguredScheduler {
        @Bean
        SchedulingConfigurer configurer() {
            return registrar -> {
                ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
                scheduler.setThreadNamePrefix("configured-");
                scheduler.setDaemon(true);
                scheduler.initialize();
                registrar.setTaskScheduler(scheduler);
            };
        }

        @Bean
        Configured configured() {
            return new Configured();
        }
    }

    static class Configured extends Job {
        @Scheduled(fixedDelay = 10)
        @ClusterSingleton("jobs")
        void tick() {
            assertThat(Thread.currentThread().getName()).startsWith("configured-");
            tell("tick");
        }
    }

    // Others.

    static class Threads extends Job {
        @Scheduled(fixedRate = 10)
        @ClusterSingleton("jobs")
        void tick() {
            tell(Thread.currentThread().toString());
        }
    }

    @ClusterSingleton("jobs")
    static class Five extends Job {
        @Scheduled(initialDelay = 1)
        void one() {
            tell("one");
        }

        @Scheduled(initialDelay = 1)
        void two() {
            tell("two");
        }

        @Scheduled(initialDelay = 1)
        void three() {
            tell("three");
        }

        @Scheduled(initialDelay = 1)
        void four() {
            tell("four");
        }

        @Scheduled(initialDelay = 1)
        @ClusterSingleton("own")
        void five() {
            tell("five");
        }
    }

    static class Everywhere extends Job {
        private int times;

        @Scheduled(fixedDelay = 10)
        void everywhere() {
            if (++times <= 2) {
                tell("everywhere");
            }
        }
    }

    static class Unhurried extends Job {
        private final CountDownLatch end = new CountDownLatch(1);

        @Scheduled(fixedDelay = 10)
        @ClusterSingleton(value = "jobs", grace = "10m")
        void run() {
            tell("run began");
            boolean wasInterrupted = false;
            while (true) {
                try {
                    end.await();
                    break;
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                    tell("run was interrupted");
                }
            }
            if (!wasInterrupted) {
                tell("run finished");
            }
        }
    }

    static class EndsTheApplication extends Job {
        @Autowired
        private ConfigurableApplicationContext context;

        @Scheduled(initialDelay = 10)
        @ClusterSingleton(value = "jobs", grace = "10m")
        void last() {
            context.close();
            tell("closed, interrupted: " + Thread.currentThread().isInterrupted());
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Overlapping {
        @Bean
        ThreadPoolTaskScheduler many() {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
            scheduler.setPoolSize(4);
            return scheduler;
        }

        @Bean
        Busy busy() {
            return new Busy();
        }
    }

    @ClusterSingleton("jobs")
    static class Busy extends Job {
        private final CountDownLatch end = new CountDownLatch(1);
        private volatile boolean slowRuns;

        @Scheduled(fixedRate = 10)
        @Scheduled(fixedRate = 10)
        void slow() throws InterruptedException {
            tell("slow");
            slowRuns = true;
            end.await();
        }

        @Scheduled(initialDelay = 100, fixedRate = 10)
        void other() {
            if (slowRuns) {
                tell("other");
            }
        }
    }

    static class NoCron extends Job {
        @Scheduled(cron = "now and then")
        @ClusterSingleton("jobs")
        void tick() {}
    }

    @ClusterSingleton("jobs")
    static class TwoParameters {
        @Scheduled(fixedDelay = 10)
        void tick(Term term, String more) {}
    }

    @ClusterSingleton(value = "jobs", expectProgress = "1s")
    static class WithRestart {
        @Scheduled(fixedDelay = 10)
        void tick(Term term) {}
    }
}
