package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Term;
import dev.highlander.TermTask;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
import dev.highlander.spring.Refusals;
import dev.highlander.spring.internal.SetupException;
import dev.highlander.spring.internal.SetupFailureAnalyzer;
import dev.highlander.supervisor.Task;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import kotlinx.coroutines.CompletableDeferredKt;
import kotlinx.coroutines.Deferred;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.JobKt;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.event.TransactionalEventListener;

/**
 * A singleton whose method Spring calls as well would run on every instance. One that is {@code @Async} would run any number of times,
 * since each call returns at once and is followed by the next.
 */
class UnguardedCallsTest {
    /** A configuration or a class of a bean, and what its refusal has to say. */
    private record Refused(Class<?> definition, List<String> causes) {
        Refused(Class<?> definition, String... causes) {
            this(definition, List.of(causes));
        }
    }

    private static final List<Refused> REFUSED = List.of(
            new Refused(ScheduledAndListening.class, "@EventListener"),
            new Refused(ScheduledAtStart.class, "one()", "@PostConstruct"),
            new Refused(ScheduledAsync.class, "it is @Async"),
            new Refused(ScheduledPromise.class, "it returns a CompletableFuture"),
            new Refused(ScheduledBesidesRun.class, "itself runnable", "report()"),
            new Refused(ScheduledOverload.class, "itself runnable", "run()"),
            new Refused(ScheduledLifecycle.class, "itself runnable", "start()"),
            new Refused(ListeningMethod.class, "@EventListener"),
            new Refused(ListeningStart.class, "start()", "@EventListener"),
            new Refused(ListeningToTransactions.class, "@TransactionalEventListener"),
            new Refused(ListeningToMessages.class, "@KafkaListener"),
            new Refused(PostConstructMethod.class, "@PostConstruct"),
            new Refused(PostConstructRun.class, "@PostConstruct"),
            new Refused(PreDestroyMethod.class, "@PreDestroy"),
            new Refused(AutowiredMethod.class, "@Autowired"),
            new Refused(AfterPropertiesSet.class, "InitializingBean"),
            new Refused(AfterSingletons.class, "SmartInitializingSingleton"),
            new Refused(Destroy.class, "DisposableBean"),
            new Refused(Close.class, "AutoCloseable"),
            new Refused(StartMethod.class, "Lifecycle"),
            new Refused(RunnerOfArguments.class, "ApplicationRunner"),
            new Refused(RunnerOfCommandLine.class, "CommandLineRunner"),
            new Refused(InitMethod.class, "loop()", "init method"),
            new Refused(InitMethodOfRunnable.class, "init method"),
            new Refused(DestroyMethod.class, "destroy method"),
            new Refused(InferredDestroyMethod.class, "destroy method"),
            new Refused(EagerTask.class, "SmartLifecycle"),
            new Refused(EagerBeanOfSpring.class, "SmartLifecycle"),
            new Refused(AsyncMethod.class, "it is @Async"),
            new Refused(AsyncClass.class, "it is @Async"),
            new Refused(AsyncSubclass.class, "it is @Async"),
            new Refused(AsyncRun.class, "it is @Async"),
            new Refused(Promise.class, "it returns a CompletableFuture"),
            new Refused(Subscribes.class, "it returns a Subscription"),
            new Refused(StartsThread.class, "it returns a Thread"),
            new Refused(StartsProcess.class, "it returns a Process"),
            new Refused(LaunchesCoroutine.class, "it returns a Job"),
            new Refused(DefersCoroutine.class, "it returns a Deferred"));

    @TestFactory
    Stream<DynamicTest> a_singleton_that_also_runs_without_highlander_is_refused() {
        return REFUSED.stream()
                .map(each -> DynamicTest.dynamicTest(
                        each.definition.getSimpleName(),
                        () -> Fakes.granted()
                                .withUserConfiguration(each.definition)
                                .run(context -> {
                                    assertThat(context).hasFailed();
                                    FailureAnalysis analysis =
                                            new SetupFailureAnalyzer().analyze(context.getStartupFailure());
                                    assertThat(analysis)
                                            .as(String.valueOf(context.getStartupFailure()))
                                            .isNotNull();
                                    assertThat(analysis.getDescription())
                                            .contains("is a @ClusterSingleton")
                                            .contains(each.causes);
                                })));
    }

    @Test
    void the_listener_of_another_library_is_led_to_a_component() {
        Refusals.assertRefused(
                Fakes.granted().withUserConfiguration(ListeningToMessages.class),
                "@KafkaListener",
                "ChildSpec.component");
    }

    @Test
    void a_second_schedule_gives_a_guarded_run_at_the_start() {
        Refusals.assertRefused(
                Fakes.granted().withUserConfiguration(ScheduledAtStart.class),
                "@PostConstruct",
                "@Scheduled(initialDelay = 0)");

        Fakes.granted()
                .withUserConfiguration(Ran.class, SecondSchedule.class)
                .run(context -> assertThat(context.getBean(Ran.class).next()).isEqualTo("ran"));
    }

    @Test
    void a_runner_and_an_event_listener_are_led_to_one_run_in_each_term() {
        for (Class<?> refused : List.of(ListeningMethod.class, AtStart.class)) {
            Refusals.assertRefused(
                    Fakes.granted().withUserConfiguration(refused),
                    "Spring also calls",
                    "@Scheduled(initialDelay = 0), which runs it once in each term");
        }
    }

    static class AtStart implements CommandLineRunner {
        @Override
        @ClusterSingleton("relay")
        public void run(String... arguments) {}
    }

    @EnableScheduling
    record SecondSchedule(Ran ran) {
        @Scheduled(cron = "@yearly")
        @Scheduled(initialDelay = 0)
        @ClusterSingleton("relay")
        void one() {
            ran.tell("ran");
        }
    }

    @Test
    void a_scheduled_method_may_be_called_by_a_start_up_method_of_its_own() {
        Refusals.assertRefused(
                Fakes.granted().withUserConfiguration(ScheduledAtStart.class),
                "@PostConstruct",
                "start-up method of its own that calls one(). That call runs unguarded on every instance.");

        Fakes.granted()
                .withUserConfiguration(CalledAtStart.class)
                .run(context ->
                        assertThat(context.getBean(CalledAtStart.class).hasRun).isTrue());
    }

    @EnableScheduling
    static class CalledAtStart {
        private volatile boolean hasRun;

        @PostConstruct
        void atStart() {
            one();
        }

        @Scheduled(cron = "0 0 0 29 2 *")
        @ClusterSingleton("relay")
        void one() {
            hasRun = true;
        }
    }

    @TestFactory
    Stream<DynamicTest> what_spring_calls_without_making_a_second_copy_is_accepted() {
        return Stream.of(StoppedTwice.class, ListensBesides.class, Renewal.class)
                .map(each -> DynamicTest.dynamicTest(
                        each.getSimpleName(),
                        () -> Fakes.granted()
                                .withUserConfiguration(each)
                                .run(context -> assertThat(context).hasNotFailed())));
    }

    @Test
    void an_init_method_is_refused_before_it_can_hold_up_the_start() {
        Fakes.granted()
                .withUserConfiguration(EndlessInitMethod.class)
                .run(context -> assertThat(context).getFailure().rootCause().isInstanceOf(SetupException.class));
    }

    // Annotations.

    static class ScheduledAndListening {
        @Scheduled(fixedDelay = 1000)
        @EventListener(ApplicationReadyEvent.class)
        @ClusterSingleton("relay")
        void refresh() {}
    }

    @ClusterSingleton("relay")
    static class ScheduledAtStart {
        @PostConstruct
        @Scheduled(fixedDelay = 1000)
        void one() {}
    }

    static class ScheduledAsync {
        @Async
        @Scheduled(fixedDelay = 1000)
        @ClusterSingleton("relay")
        void refresh() {}
    }

    @ClusterSingleton("relay")
    static class ScheduledPromise {
        @Scheduled(fixedDelay = 1000)
        CompletableFuture<Void> refresh() {
            return new CompletableFuture<>();
        }
    }

    @ClusterSingleton("relay")
    static class ScheduledBesidesRun implements Runnable {
        @Override
        public void run() {}

        @Scheduled(fixedDelay = 1000)
        void report() {}
    }

    @ClusterSingleton("relay")
    static class ScheduledOverload implements TermTask {
        @Override
        public void run(Term term) {}

        @Scheduled(fixedDelay = 1000)
        void run() {}
    }

    @ClusterSingleton("relay")
    static class ScheduledLifecycle extends Service {
        @Override
        @Scheduled(fixedDelay = 1000)
        public void start() {}
    }

    static class ListeningMethod {
        @EventListener(ApplicationReadyEvent.class)
        @ClusterSingleton("relay")
        void loop() {}
    }

    @ClusterSingleton("relay")
    static class ListeningStart extends Service {
        @Override
        @EventListener(ApplicationReadyEvent.class)
        public void start() {}
    }

    static class ListeningToTransactions {
        @TransactionalEventListener(ApplicationReadyEvent.class)
        @ClusterSingleton("relay")
        void loop() {}
    }

    /** As that of Spring for Kafka, which is not there. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface KafkaListener {}

    static class ListeningToMessages {
        @KafkaListener
        @ClusterSingleton("relay")
        void loop() {}
    }

    static class PostConstructMethod {
        @PostConstruct
        @ClusterSingleton("relay")
        void loop() {}
    }

    @ClusterSingleton("relay")
    static class PostConstructRun implements Runnable {
        @Override
        @PostConstruct
        public void run() {}
    }

    static class PreDestroyMethod {
        @PreDestroy
        @ClusterSingleton("relay")
        void loop() {}
    }

    static class AutowiredMethod {
        @Autowired
        @ClusterSingleton("relay")
        void loop() {}
    }

    // Interfaces.

    static class AfterPropertiesSet implements InitializingBean {
        @Override
        @ClusterSingleton("relay")
        public void afterPropertiesSet() {}
    }

    static class AfterSingletons implements SmartInitializingSingleton {
        @Override
        @ClusterSingleton("relay")
        public void afterSingletonsInstantiated() {}
    }

    static class Destroy implements DisposableBean {
        @Override
        @ClusterSingleton("relay")
        public void destroy() {}
    }

    static class Close implements AutoCloseable {
        @Override
        @ClusterSingleton("relay")
        public void close() {}
    }

    static class StartMethod extends Service {
        @Override
        @ClusterSingleton("relay")
        public void start() {}
    }

    @ClusterSingleton("relay")
    static class RunnerOfArguments implements ApplicationRunner {
        @Override
        public void run(ApplicationArguments arguments) {}
    }

    @ClusterSingleton("relay")
    static class RunnerOfCommandLine implements CommandLineRunner, Runnable {
        @Override
        public void run() {}

        @Override
        public void run(String... arguments) {}
    }

    // Definitions.

    static class Loop {
        @ClusterSingleton("relay")
        void loop() {}
    }

    static class EndlessLoop {
        @ClusterSingleton("relay")
        void loop() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    static class Shutdown {
        @ClusterSingleton("relay")
        public void shutdown() {}
    }

    @Configuration(proxyBeanMethods = false)
    static class InitMethod {
        @Bean(initMethod = "loop")
        Loop loop() {
            return new Loop();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class EndlessInitMethod {
        @Bean(initMethod = "loop")
        EndlessLoop loop() {
            return new EndlessLoop();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class InitMethodOfRunnable {
        @Bean(initMethod = "run")
        @ClusterSingleton("relay")
        Runnable loop() {
            return () -> {};
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class DestroyMethod {
        @Bean(destroyMethod = "loop")
        Loop loop() {
            return new Loop();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class InferredDestroyMethod {
        @Bean
        Shutdown loop() {
            return new Shutdown();
        }
    }

    // Lifecycles.

    static class Service implements Lifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }

    @ClusterSingleton("relay")
    static class EagerTask extends Service implements SmartLifecycle, Task {
        @Override
        public void run() {}
    }

    @Configuration(proxyBeanMethods = false)
    static class EagerBeanOfSpring {
        @Bean
        @ClusterSingleton("relay")
        ThreadPoolTaskExecutor executor() {
            return new ThreadPoolTaskExecutor();
        }
    }

    // What returns before its work is done.

    static class AsyncMethod {
        @Async
        @ClusterSingleton("relay")
        void loop() {}
    }

    @Async
    static class AsyncClass {
        @ClusterSingleton("relay")
        void loop() {}
    }

    @Async
    static class AsyncSubclass extends Loop {}

    @ClusterSingleton("relay")
    static class AsyncRun implements Runnable {
        @Async
        @Override
        public void run() {}
    }

    static class Promise {
        @ClusterSingleton("relay")
        CompletableFuture<Void> loop() {
            return new CompletableFuture<>();
        }
    }

    static class Subscribes {
        @ClusterSingleton("relay")
        Flow.Subscription loop() {
            throw new IllegalStateException("is never called");
        }
    }

    static class StartsThread {
        @ClusterSingleton("relay")
        Thread loop() {
            return new Thread();
        }
    }

    static class StartsProcess {
        @ClusterSingleton("relay")
        Process loop() {
            throw new IllegalStateException("is never called");
        }
    }

    static class LaunchesCoroutine {
        @ClusterSingleton("relay")
        Job loop() {
            return JobKt.Job(null);
        }
    }

    static class DefersCoroutine {
        @ClusterSingleton("relay")
        Deferred<String> loop() {
            return CompletableDeferredKt.CompletableDeferred("done");
        }
    }

    // What is accepted.

    @ClusterSingleton("relay")
    static class StoppedTwice extends Service {
        @Override
        @PreDestroy
        public void stop() {}
    }

    static class Renewal {
        /** What a customer pays for. */
        record Subscription(String customer) {}

        @ClusterSingleton("relay")
        Subscription renew() {
            return new Subscription("anna");
        }
    }

    @ClusterSingleton("relay")
    static class ListensBesides implements Runnable, InitializingBean, AutoCloseable {
        @Override
        public void run() {}

        @EventListener(ApplicationReadyEvent.class)
        void ready() {}

        @Override
        public void afterPropertiesSet() {}

        @Override
        public void close() {}
    }
}
