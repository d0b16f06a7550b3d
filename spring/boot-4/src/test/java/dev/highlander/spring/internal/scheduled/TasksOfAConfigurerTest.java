package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** The tasks that a singleton added as a {@link SchedulingConfigurer} once ran on every instance, without a word. */
class TasksOfAConfigurerTest extends ScheduledFixture {
    private static final Duration HOUR = Duration.ofHours(1);

    @TestFactory
    Stream<DynamicTest> a_task_of_a_singleton_is_refused() {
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
}
