package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * A refresh of Spring Cloud waits until all calls of a bean in its scope have returned. So a loop in such a bean holds up the next
 * refresh, and after that each caller of the bean.
 */
class RefreshedLoopTest {
    private static ApplicationContextRunner application() {
        return Fakes.granted()
                .withInitializer(context -> context.getBeanFactory().registerScope("refresh", new SimpleThreadScope()));
    }

    @Test
    void there_is_a_warning_of_a_loop_in_a_bean_that_is_refreshed() {
        for (Class<?> loop : List.of(Method.class, Whole.class)) {
            try (Log log = Log.of("dev.highlander.spring")) {
                application()
                        .withUserConfiguration(loop)
                        .run(context -> assertThat(context).hasNotFailed());

                assertThat(log.all())
                        .filteredOn(line -> line.contains("@RefreshScope"))
                        .hasSize(1);
            }
        }
    }

    @Test
    void a_scheduled_method_of_such_a_bean_holds_nothing_up() {
        application()
                .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
                .withUserConfiguration(Scheduling.class, Job.class, Jobs.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Method {
        @ClusterSingleton("relay")
        void loop() {}
    }

    @ClusterSingleton("relay")
    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Whole implements Runnable {
        @Override
        public void run() {}
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Job {
        @Scheduled(fixedDelay = 1000)
        @ClusterSingleton("job")
        void run() {}
    }

    @ClusterSingleton("jobs")
    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Jobs {
        @Scheduled(fixedDelay = 1000)
        void run() {}
    }
}
