package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Advice that retries may take the interrupt for a failure. The job must not begin again without its key, or the JVM is halted. */
class RetryAdviceTest {
    private static final Key KEY = Key.of("import");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final Consumer<FakeLocks> LOSS = locks -> locks.lose(KEY, Loss.DISCONNECTED);

    @Test
    void a_scheduled_method_is_not_retried_even_without_a_pause() {
        assertOneAttempt(LOSS, Retries.class, Job.class);
    }

    @Test
    void a_bean_that_is_a_loop_is_not_retried() {
        assertOneAttempt(LOSS, Retries.class, Loop.class);
    }

    @Test
    void a_loop_is_not_retried_in_an_orderly_stop() {
        assertOneAttempt(locks -> Highlander.find("import").orElseThrow().stepDown(TIMEOUT), Retries.class, Loop.class);
    }

    @Test
    void a_method_of_another_bean_is_not_retried() {
        assertOneAttempt(LOSS, Retries.class, Client.class, Caller.class);
    }

    /** Runs {@code beans}, whose singleton calls {@link Work#attempt}, until {@code end} has stopped it. */
    static void assertOneAttempt(Consumer<FakeLocks> end, Class<?>... beans) {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.of(Duration.ofSeconds(30)));
        Fakes.on(locks)
                .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
                .withInitializer(context -> {
                    AopConfigUtils.registerAutoProxyCreatorIfNecessary((BeanDefinitionRegistry) context);
                    AopConfigUtils.forceAutoProxyCreatorToUseClassProxying((BeanDefinitionRegistry) context);
                })
                .withBean(Work.class)
                .withUserConfiguration(beans)
                .run(context -> {
                    List<Boolean> held = context.getBean(Work.class).held;
                    await().atMost(TIMEOUT).until(() -> locks.waiting(KEY) == 1);
                    locks.grant(KEY);
                    await().atMost(TIMEOUT).until(() -> held.size() == 1);

                    end.accept(locks);

                    State state = await().atMost(TIMEOUT)
                            .until(
                                    () -> Highlander.find("import")
                                            .orElseThrow()
                                            .state(),
                                    now -> now == State.STANDBY || now == State.STUCK);
                    assertThat(held).as("whether each attempt had the key").containsExactly(true);
                    assertThat(state).isEqualTo(State.STANDBY);
                });
    }

    static class Work {
        private final List<Boolean> held = new CopyOnWriteArrayList<>();

        /** Ends at an interrupt, and does not set its flag again. */
        void attempt() {
            held.add(Term.current().orElseThrow().isHeld());
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Retry {
        boolean pauses() default true;
    }

    static class Retries {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor retries() {
            MethodInterceptor advice = call -> {
                for (int attempt = 1; ; attempt++) {
                    try {
                        return ((ProxyMethodInvocation) call).invocableClone().proceed();
                    } catch (RuntimeException e) {
                        if (attempt == 3) {
                            throw e;
                        }
                    }
                    if (call.getMethod().getAnnotation(Retry.class).pauses()) {
                        Thread.sleep(1);
                    }
                }
            };
            return new DefaultPointcutAdvisor(AnnotationMatchingPointcut.forMethodAnnotation(Retry.class), advice);
        }
    }

    @EnableScheduling
    static class Job {
        private final Work work;

        Job(Work work) {
            this.work = work;
        }

        @Retry(pauses = false)
        @Scheduled(fixedDelay = 3_600_000)
        @ClusterSingleton("import")
        public void importAll() {
            work.attempt();
        }
    }

    @ClusterSingleton("import")
    static class Loop implements Runnable {
        private final Work work;

        Loop(Work work) {
            this.work = work;
        }

        @Retry
        @Override
        public void run() {
            work.attempt();
        }
    }

    static class Client {
        @Retry
        public void fetch(Work work) {
            work.attempt();
        }
    }

    record Caller(Client client, Work work) {
        @ClusterSingleton("import")
        void loop() {
            client.fetch(work);
        }
    }
}
