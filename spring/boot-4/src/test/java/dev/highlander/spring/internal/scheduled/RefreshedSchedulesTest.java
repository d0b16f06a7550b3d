package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.LocksHealth;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import dev.highlander.testkit.FakeLocks;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** The schedules of a {@code @RefreshScope} bean follow the configuration. */
@Tag("slow")
class RefreshedSchedulesTest extends ScheduledFixture {
    private static final String OFTEN = "reminder.cron=* * * * * *";
    private static final String RARELY = "reminder.cron=0 0 0 29 2 *";
    private static final String OFF = "reminder.cron=-";

    private ApplicationContextRunner startedWith(String cron) {
        return application(Reminder.class)
                .withInitializer(context -> context.getBeanFactory().registerScope("refresh", new SimpleThreadScope()))
                .withPropertyValues(cron);
    }

    @Test
    void a_changed_schedule_replaces_the_old_one() {
        startedWith(RARELY).run(context -> {
            refresh(context, OFTEN);

            assertThat(jobs(context)).hasSize(1);
            assertThat(ran.next()).isEqualTo("reminded");
            assertThat(context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                    .hasSize(1);
        });
        assertThat(locks.holds()).allMatch(FakeLocks.FakeHold::isReleased);
    }

    @Test
    void the_key_is_claimed_only_while_the_schedule_is_on() {
        startedWith(OFF).run(context -> {
            try (Log log = Log.of("dev.highlander.spring")) {
                refresh(context, OFTEN);
                assertThat(singletons(context)).hasSize(1);
                assertThat(ran.next()).isEqualTo("reminded");
                assertThat(log.all()).noneMatch(line -> line.contains("@Bean"));
            }

            refresh(context, OFF);
            assertThat(singletons(context)).isEmpty();
        });
    }

    @Test
    void another_change_leaves_the_singleton_alone() {
        startedWith(RARELY).run(context -> {
            Singleton before = singleton(context);

            refresh(context, "reminder.text=hello");

            assertThat(singletons(context)).containsExactly(before);
        });
    }

    @Test
    void a_stopped_context_uses_the_schedule_at_its_next_start() {
        startedWith(OFF).run(context -> {
            context.stop();
            refresh(context, OFTEN);
            assertThat(singletons(context)).isEmpty();

            context.start();
            assertThat(singletons(context)).hasSize(1);
        });
    }

    @Test
    void a_mistake_keeps_the_old_schedule_and_is_a_problem_until_it_is_corrected() {
        startedWith(RARELY).run(context -> {
            Singleton before = singleton(context);
            LocksHealth health = context.getBean(LocksHealth.class);
            for (String mistake : List.of("reminder.cron=wrong", "reminder.key=wrong", "reminder.scheduler=wrong")) {
                refresh(context, OFTEN, mistake);
                assertThat(singletons(context)).containsExactly(before);
                assertThat(health.report().up()).isTrue();
                assertThat(String.valueOf(health.report().details().get("problems")))
                        .contains("wrong");

                refresh(context, RARELY, "reminder.key=jobs", "reminder.scheduler=");
                assertThat(health.report().details()).doesNotContainKey("problems");
            }
        });
    }

    @Test
    void a_schedule_that_is_switched_on_does_not_take_the_key_of_another_singleton() {
        startedWith(OFF).withUserConfiguration(Other.class).run(context -> {
            Singleton other = singleton(context);

            refresh(context, OFTEN);
            assertThat(context.getBean(LocksHealth.class).report().details()).containsKey("problems");
            refresh(context, OFF);

            assertThat(singletons(context)).containsExactly(other);
        });
    }

    private static List<Singleton> singletons(ConfigurableApplicationContext context) {
        return context.getBean(Highlander.class).singletons();
    }

    private static void refresh(ConfigurableApplicationContext context, String... settings) {
        TestPropertyValues.of(settings).applyTo(context);
        context.publishEvent(new RefreshScopeRefreshedEvent());
    }

    @ClusterSingleton("${reminder.key:jobs}")
    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Reminder {
        private final Ran ran;

        Reminder(Ran ran) {
            this.ran = ran;
        }

        @Scheduled(cron = "${reminder.cron}", scheduler = "${reminder.scheduler:}")
        void remind() {
            ran.tell("reminded");
        }
    }

    static class Other {
        @Scheduled(cron = "@yearly")
        @ClusterSingleton("jobs")
        void run() {}
    }
}
