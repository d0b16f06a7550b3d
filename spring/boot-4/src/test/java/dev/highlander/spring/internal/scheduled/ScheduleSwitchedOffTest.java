package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An instance whose schedule was switched off by {@code cron = "-"} once kept the key for ever, so the job ran on no instance. */
class ScheduleSwitchedOffTest {
    private final ApplicationContextRunner application = Fakes.granted()
            .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
            .withUserConfiguration(Scheduling.class)
            .withBean(Job.class);

    @Test
    void an_instance_that_runs_no_method_of_a_key_does_not_claim_it() {
        application
                .withPropertyValues("night=-")
                .run(context -> assertThat(context.getBean(Highlander.class).singletons())
                        .isEmpty());
    }

    @Test
    void an_instance_that_runs_one_claims_it() {
        application
                .withPropertyValues("night=0 0 3 * * *")
                .run(context -> assertThat(context.getBean(Highlander.class).singletons())
                        .hasSize(1));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    static class Job {
        @Scheduled(cron = "${night}")
        @ClusterSingleton("jobs")
        void run() {}
    }
}
