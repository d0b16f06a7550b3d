package dev.highlander.spring.internal.singleton;

import static dev.highlander.spring.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.internal.SetupException;
import dev.highlander.supervisor.ChildSpec;
import io.debezium.engine.DebeziumEngine;
import java.util.List;
import kotlin.coroutines.Continuation;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** A singleton that can't run fails the start of its application, with the cause and a remedy. */
class RefusedSingletonsTest {
    @Test
    void with_two_singletons_under_one_key() {
        assertRefused(
                Fakes.granted()
                        .withBean("spec", ChildSpec.class, () -> ChildSpec.task("relay", () -> {}))
                        .withBean("relay", Relay.class),
                "\"spec\" and",
                "its own");
    }

    @Test
    void with_a_lifecycle_that_would_start_on_every_instance() {
        assertRefused(Fakes.granted().withBean("eager", Eager.class), "The bean \"eager\"", "isAutoStartup()");
    }

    /** It runs its tasks without a start, so the advice for other lifecycle beans would give two copies. */
    @Test
    void with_a_scheduler() {
        assertRefused(
                Fakes.granted().withUserConfiguration(OwnScheduler.class), "TaskScheduler", "highlander.schedule");
        assertRefused(Fakes.granted().withBean(UnstartedScheduler.class), "TaskScheduler", "highlander.schedule");
    }

    static class OwnScheduler {
        @Bean
        @ClusterSingleton("invoices")
        TaskScheduler invoices() {
            return new ThreadPoolTaskScheduler();
        }
    }

    @ClusterSingleton("invoices")
    @SuppressWarnings("serial")
    static class UnstartedScheduler extends ThreadPoolTaskScheduler {
        @Override
        public boolean isAutoStartup() {
            return false;
        }
    }

    @Test
    void with_a_factory_bean_that_hides_the_class_of_its_product() {
        assertRefused(madeAs(Object.class), "The bean \"made\"", "getObjectType()");
    }

    @Test
    void a_factory_that_declares_its_class_or_only_passes_on_a_bean_is_not_refused() {
        Relay relay = new Relay();
        for (ApplicationContextRunner application :
                List.of(madeAs(Relay.class), madeAs(Object.class, relay).withBean("relay", Relay.class, () -> relay))) {
            application.run(context ->
                    assertThat(context.getBean(Highlander.class).singletons()).hasSize(1));
        }
    }

    private static ApplicationContextRunner madeAs(Class<?> declared) {
        return madeAs(declared, new Relay());
    }

    private static ApplicationContextRunner madeAs(Class<?> declared, Relay product) {
        return Fakes.granted()
                .withBean("made", Factory.class, () -> new Factory(product, declared))
                .withBean(UsesProduct.class);
    }

    record Factory(Object getObject, Class<?> getObjectType) implements FactoryBean<Object> {}

    record UsesProduct(@Qualifier("made") Object made) {}

    @Test
    void with_an_engine_that_runs_only_once() {
        assertRefused(Fakes.granted().withBean(Engine.class), "Debezium", "ChildSpec.component");
    }

    @ClusterSingleton("changes")
    static class Engine implements DebeziumEngine {
        @Override
        public void run() {}
    }

    @Test
    void with_nothing_to_run() {
        assertRefused(Fakes.granted().withBean("idle", Idle.class), Idle.class.getName(), "implement Runnable");
    }

    @Test
    void with_a_method_that_wants_what_nobody_can_give() {
        assertRefused(Fakes.granted().withBean("greedy", Greedy.class), "The method loop", "dev.highlander.Term");
    }

    @Test
    void with_one_bean_for_each_use() {
        assertRefused(
                Fakes.granted().withUserConfiguration(Prototype.class), "a new bean for each use", "the default scope");
    }

    @Test
    void with_a_method_without_its_term_that_is_to_report_progress() {
        assertRefused(Fakes.granted().withBean("mute", Mute.class), "can't report progress", "@ClusterSingleton");
    }

    @Test
    void with_a_key_that_is_none() {
        assertRefused(Fakes.granted().withBean("nameless", Nameless.class), "The method loop", "@ClusterSingleton");
    }

    @Test
    void with_a_method_that_its_proxy_hides() {
        assertRefused(Fakes.granted().withUserConfiguration(Hidden.class), "\"hidden\" can't be called", "private");
    }

    @Test
    void with_an_annotation_that_says_otherwise_than_the_spec_it_is_on() {
        assertRefused(
                Fakes.granted().withUserConfiguration(SaidTwice.class), "\"spec\" is a ChildSpec", "leave the key");
    }

    @Test
    void a_suspend_function_is_named_as_such() {
        for (Class<?> bean : List.of(Suspending.class, SuspendingWithTerm.class, SuspendingOnSchedule.class)) {
            assertRefused(Fakes.granted().withBean(bean), "suspend function", "runBlocking");
        }
    }

    @Test
    void an_override_is_told_to_repeat_the_schedule() {
        for (Class<?> bean : List.of(OverrideWithKey.class, OverrideInBeanWithKey.class, OverrideOfBoth.class)) {
            assertRefused(scheduling(Fakes.granted()).withBean(bean), "report() overrides", "Repeat @Scheduled");
        }
    }

    @Test
    void spring_itself_schedules_an_override_only_if_it_repeats_the_schedule() {
        scheduling(Fakes.granted())
                .withBean(PlainOverride.class)
                .run(context -> assertThat(
                                context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                        .isEmpty());
        scheduling(Fakes.granted())
                .withBean(Repeated.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    /** A final method of a bean with a proxy would run in the proxy, where all fields are null, and fail for ever. */
    @Test
    void a_method_that_its_proxy_does_not_hand_on_is_refused() {
        Fakes.granted()
                .withUserConfiguration(Proxied.class)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("is final"));
    }

    /**
     * A singleton in a bean of the request scope would fail for ever, because there is no request where it runs. The bean's proxy
     * hides that scope when the application starts.
     */
    @Test
    void a_proxy_of_one_bean_for_each_use_is_refused() {
        Fakes.granted()
                .withUserConfiguration(OfRequest.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContaining("its scope"));
    }

    private static ApplicationContextRunner scheduling(ApplicationContextRunner application) {
        return application.withUserConfiguration(Scheduling.class);
    }

    static class Relay {
        @ClusterSingleton("relay")
        void loop() {}
    }

    @Configuration(proxyBeanMethods = false)
    static class Prototype {
        @Bean
        @Scope("prototype")
        @ClusterSingleton("relay")
        Runnable relay() {
            return () -> {};
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class SaidTwice {
        @Bean
        @ClusterSingleton(value = "relay", grace = "30s")
        ChildSpec spec() {
            return ChildSpec.task("relay", () -> {});
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Hidden {
        @Bean
        Object hidden() {
            ProxyFactory proxy = new ProxyFactory(new PrivateRelay());
            proxy.setProxyTargetClass(true);
            return proxy.getProxy();
        }
    }

    static class PrivateRelay {
        @ClusterSingleton("relay")
        @SuppressWarnings("UnusedMethod")
        private void loop() {}
    }

    static class Greedy {
        @ClusterSingleton("relay")
        void loop(Term term, String more) {}
    }

    static class Mute {
        @ClusterSingleton(value = "relay", expectProgress = "1s")
        void loop() {}
    }

    static class Nameless {
        @ClusterSingleton("#seven")
        void loop() {}
    }

    @ClusterSingleton("idle")
    static class Idle {}

    @ClusterSingleton("eager")
    static class Eager implements SmartLifecycle {
        @Override
        public void start() {
            throw new IllegalStateException("Spring has started it.");
        }

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }

    @EnableScheduling
    static class Scheduling {}

    static class Suspending {
        @ClusterSingleton("relay")
        Object loop(Continuation<Object> rest) {
            return rest;
        }
    }

    static class SuspendingWithTerm {
        @ClusterSingleton("relay")
        Object loop(Term term, Continuation<Object> rest) {
            return rest;
        }
    }

    @ClusterSingleton("jobs")
    static class SuspendingOnSchedule {
        @Scheduled(cron = "@yearly")
        Object report(Continuation<Object> rest) {
            return rest;
        }
    }

    static class OverrideOfBoth extends Repeated {
        @Override
        void report() {}
    }

    @ClusterSingleton("jobs")
    static class OverrideInBeanWithKey extends PlainOverride {}

    static class OverrideWithKey extends Reports {
        @Override
        @ClusterSingleton("jobs")
        void report() {}
    }

    static class PlainOverride extends Reports {
        @Override
        void report() {}
    }

    static class Repeated extends Reports {
        @Override
        @Scheduled(cron = "@yearly")
        @ClusterSingleton("jobs")
        void report() {}
    }

    static class Reports {
        @Scheduled(cron = "@yearly")
        void report() {}
    }

    @Configuration(proxyBeanMethods = false)
    static class Proxied {
        @Bean
        Object relay() {
            ProxyFactory proxy = new ProxyFactory(new FinalRelay());
            proxy.setProxyTargetClass(true);
            return proxy.getProxy();
        }
    }

    static class FinalRelay {
        @ClusterSingleton("relay")
        final void loop() {}
    }

    @Scope(value = "request", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class OfRequest {
        @ClusterSingleton("relay")
        void loop() {}
    }
}
