package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.samples.petclinic.VisitReminder;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/**
 * An annotation may be behind a proxy, or in a package with a name like Spring's. If Highlander overlooked it, the singleton would run
 * nowhere, or its {@code @Scheduled} methods would run on every instance.
 */
@Tag("thorough")
class AnnotationLookupTest {
    private static final Key JOBS = Key.of("jobs");

    @TestFactory
    Stream<DynamicTest> a_singleton_is_found_wherever_its_annotation_is() {
        return Stream.of(
                        ClassBehindProxy.class,
                        MethodBehindForeignProxy.class,
                        BeanMethodOfScope.class,
                        VisitReminder.class)
                .map(each -> DynamicTest.dynamicTest(each.getSimpleName(), () -> runsWithItsKeyOnly(each)));
    }

    private static void runsWithItsKeyOnly(Class<?> definition) {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);
        Ran ran = new Ran();
        Fakes.on(locks)
                .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
                .withBean(Ran.class, () -> ran)
                .withUserConfiguration(definition)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBeansOfType(ScheduledTaskHolder.class).values())
                            .allMatch(holder -> holder.getScheduledTasks().isEmpty());
                    await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(JOBS) == 1);
                    assertThat(ran.isEmpty()).isTrue();

                    locks.grant(JOBS);

                    if (definition != VisitReminder.class) {
                        assertThat(ran.next()).isEqualTo("ran");
                    }
                });
    }

    interface Job {
        void run();
    }

    @ClusterSingleton("jobs")
    record OnClass(Ran ran) implements Job {
        @Override
        @Scheduled(fixedDelay = 10)
        public void run() {
            ran.tell("ran");
        }
    }

    record OnMethod(Ran ran) implements Job {
        @Override
        @ClusterSingleton("jobs")
        public void run() {
            ran.tell("ran");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class ClassBehindProxy {
        @Bean
        Job job(Ran ran) {
            return (Job) new ProxyFactory(new OnClass(ran)).getProxy();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(OnMethod.class)
    static class MethodBehindForeignProxy {
        @Bean
        static BeanPostProcessor proxies() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean instanceof Job
                            ? Proxy.newProxyInstance(
                                    Job.class.getClassLoader(),
                                    new Class<?>[] {Job.class},
                                    (proxy, method, arguments) -> method.invoke(bean, arguments))
                            : bean;
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class BeanMethodOfScope {
        /** As that of a servlet container. */
        @Bean
        static BeanFactoryPostProcessor applicationScope() {
            return beans -> beans.registerScope("application", new SimpleThreadScope());
        }

        @Bean
        @Scope(value = "application", proxyMode = ScopedProxyMode.INTERFACES)
        @ClusterSingleton("jobs")
        Runnable job(Ran ran) {
            return () -> ran.tell("ran");
        }
    }
}
