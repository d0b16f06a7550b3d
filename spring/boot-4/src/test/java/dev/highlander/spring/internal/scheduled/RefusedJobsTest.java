package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Log;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** A job fails the start of its application if it would run on every instance, or on none. */
class RefusedJobsTest extends ScheduledFixture {
    private static final Duration HOUR = Duration.ofHours(1);

    @TestFactory
    Stream<DynamicTest> a_task_that_a_singleton_adds_as_a_configurer_is_refused() {
        return Stream.of(
                refused("cron", tasks -> tasks.addCronTask(() -> {}, "@daily")),
                refused("rate", tasks -> tasks.addFixedRateTask(() -> {}, HOUR)),
                refused("delay", tasks -> tasks.addFixedDelayTask(() -> {}, HOUR)),
                refused("once", tasks -> tasks.addOneTimeTask(() -> {}, HOUR)),
                refused("trigger", tasks -> tasks.addTriggerTask(() -> {}, context -> null)));
    }

    private DynamicTest refused(String name, Consumer<ScheduledTaskRegistrar> adding) {
        return DynamicTest.dynamicTest(
                name,
                () -> withoutScheduler()
                        .withBean("keyed", Keyed.class, () -> new Keyed(adding))
                        .run(context -> assertThat(context)
                                .getFailure()
                                .hasMessageContainingAll("\"keyed\"", "every instance", "highlander.schedule(")));
    }

    @Test
    void a_small_number_without_a_unit_is_refused() {
        for (String setting : List.of("limit=600", "grace=1", "outage=999", "highlander.stand-aside=30")) {
            String number = setting.substring(setting.indexOf('=') + 1);
            application(Limits.class)
                    .withPropertyValues(setting)
                    .run(context -> assertThat(context).getFailure().hasStackTraceContaining("Write " + number + "s"));
        }
    }

    @Test
    void other_durations_are_accepted() {
        for (String settings : List.of(
                "limit=600s grace=0 pause=600 highlander.stand-aside=0",
                "limit=1000 grace=600ms highlander.stand-aside=1h30m")) {
            application(Limits.class)
                    .withPropertyValues(settings.split(" ", -1))
                    .run(context -> assertThat(context).hasNotFailed());
        }
    }

    static class Limits {
        @Scheduled(cron = "@yearly")
        @ClusterSingleton(value = "job", timeLimit = "${limit:}", grace = "${grace:}", retryPause = "${pause:}")
        void job() {}

        @ClusterSingleton(value = "loop", outageGrace = "${outage:}")
        void loop() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    @Test
    void a_singleton_that_another_configurer_adds_is_refused() {
        Loop loop = new Loop();
        withoutScheduler()
                .withBean("loop", Loop.class, () -> loop)
                .withBean(SchedulingConfigurer.class, () -> tasks -> tasks.addCronTask(new CronTask(loop, "@daily")))
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("\"loop\"", "highlander.schedule("));
    }

    @Test
    void a_singleton_may_configure_the_registrar_beside_the_tasks_of_others() {
        withoutScheduler()
                .withBean(Keyed.class, () -> new Keyed(tasks -> tasks.setObservationRegistry(ObservationRegistry.NOOP)))
                .withBean("other", SchedulingConfigurer.class, () -> tasks -> tasks.addCronTask(() -> {}, "@daily"))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void an_object_from_create_bean_fails_the_start() {
        application(Creates.class)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("Export", "is not a bean"));
    }

    @Test
    void a_loop_from_initialize_bean_fails_the_start() {
        application(Initializes.class)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("Relay", "is not a bean"));
    }

    @Test
    void a_further_copy_of_a_bean_is_accepted() {
        application(Creates.class, Export.class)
                .run(context -> assertThat(singleton(context).key()).isEqualTo(JOBS));
    }

    @Test
    void an_object_that_is_made_after_the_start_is_logged() {
        try (Log log = Log.of("dev.highlander.spring")) {
            application().run(context -> {
                context.getAutowireCapableBeanFactory().initializeBean(new Export(), "export");

                assertThat(log.all()).anyMatch(line -> line.contains("Export") && line.contains("is not a bean"));
                assertThat(log.all())
                        .as("Quartz makes its jobs this way")
                        .anyMatch(line -> line.contains("every instance"));
            });
        }
    }

    @Test
    void an_unknown_scheduler_fails_the_start_before_any_job_has_claimed_its_key() {
        application(Correct.class, Mistaken.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("slowJobs", "Correct the attribute scheduler"));

        assertThat(locks.holds()).isEmpty();
    }

    @ClusterSingleton("jobs")
    record Keyed(Consumer<ScheduledTaskRegistrar> adding) implements SchedulingConfigurer {
        @Scheduled(cron = "@daily")
        void cleanUp() {}

        @Override
        public void configureTasks(ScheduledTaskRegistrar tasks) {
            adding.accept(tasks);
        }
    }

    @ClusterSingleton("loop")
    static class Loop implements Runnable {
        @Override
        public void run() {}
    }

    static class Export {
        @Scheduled(cron = "@daily")
        @ClusterSingleton("jobs")
        void export() {}
    }

    static class Relay {
        @ClusterSingleton("relay")
        void loop() {}
    }

    static class Creates {
        Creates(AutowireCapableBeanFactory beans) {
            beans.createBean(Export.class);
        }
    }

    static class Initializes {
        Initializes(AutowireCapableBeanFactory beans) {
            beans.initializeBean(new Relay(), "relay");
        }
    }

    static class Correct {
        @Scheduled(cron = "@daily")
        @ClusterSingleton("other")
        void daily() {}
    }

    @ClusterSingleton("jobs")
    static class Mistaken {
        @Scheduled(fixedDelay = 1000, scheduler = "slowJobs")
        void poll() {}
    }
}
