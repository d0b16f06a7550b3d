package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.internal.SetupException;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Singletons of a parent or child context without Highlander would run on every instance if they are scheduled, or else nowhere. */
class OtherContextsTest {
    @Test
    void a_singleton_of_a_parent_without_highlander_is_refused() {
        try (AnnotationConfigApplicationContext parent = new AnnotationConfigApplicationContext(WithJob.class)) {
            Fakes.granted()
                    .withParent(parent)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .isInstanceOf(SetupException.class)
                            .hasMessageContaining("The bean \"job\"")
                            .hasMessageContaining("without Highlander"));
        }
    }

    @Test
    void a_singleton_of_a_child_without_highlander_is_refused() {
        Fakes.granted().run(context -> {
            try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
                child.setParent(context.getSourceApplicationContext());
                child.register(WithJob.class);

                assertThatThrownBy(child::refresh)
                        .isInstanceOf(SetupException.class)
                        .hasMessageContaining("The bean \"job\"");
            }
        });
    }

    @Test
    void other_contexts_may_do_without_highlander() {
        try (AnnotationConfigApplicationContext parent = new AnnotationConfigApplicationContext(Scheduling.class)) {
            Fakes.granted()
                    .withParent(parent)
                    .run(context -> assertThat(context).hasNotFailed());
        }
    }

    @Test
    void highlander_may_be_switched_off_in_one_of_them() {
        Fakes.plain()
                .withPropertyValues("highlander.enabled=false")
                .withUserConfiguration(WithJob.class)
                .run(parent -> Fakes.granted()
                        .withParent(parent.getSourceApplicationContext())
                        .run(context -> assertThat(context).hasNotFailed()));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class WithJob {
        @Bean
        Job job() {
            return new Job();
        }
    }

    static class Job {
        @Scheduled(fixedDelay = 1000)
        @ClusterSingleton("jobs")
        void run() {}
    }
}
