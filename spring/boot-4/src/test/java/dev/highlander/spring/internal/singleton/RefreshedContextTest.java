package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Term;
import dev.highlander.lock.Key;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.spring.HighlanderSchedulingAutoConfiguration;
import dev.highlander.spring.Ran;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.AbstractRefreshableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Schedules of singletons in a context that is refreshed again, stopped and started, or the parent of another one. */
class RefreshedContextTest {
    private static final Key JOBS = Key.of("jobs");

    // Of the latest refresh.
    private Ran ran = new Ran();
    private FakeLocks locks = FakeLocks.withoutLease(Time.system());

    @Test
    void a_refresh_ends_the_schedules_of_the_context_and_begins_new_ones() throws InterruptedException {
        try (Refreshable context = new Refreshable()) {
            context.refresh();
            FakeLocks.FakeHold first = grant();
            assertThat(ran.next()).isEqualTo("term 1");

            context.refresh();

            assertThat(first.isReleased()).isTrue();
            assertThat(ran.isEmpty()).isTrue();
            grant();
            assertThat(ran.next()).isEqualTo("term 1");
        }
    }

    @Test
    void a_context_that_is_stopped_gives_up_its_schedules_until_it_is_started() throws InterruptedException {
        try (Refreshable context = new Refreshable()) {
            context.refresh();
            FakeLocks.FakeHold first = grant();
            assertThat(ran.next()).isEqualTo("term 1");

            context.stop();

            assertThat(first.isReleased()).isTrue();
            assertThat(locks.waiting(JOBS)).isZero();
            context.start();
            grant();
            String next = ran.next();
            while (next.equals("term 1")) { // told before the stop
                next = ran.next();
            }
            assertThat(next).isEqualTo("term 2");
        }
    }

    @Test
    void the_refresh_of_a_child_changes_nothing() throws InterruptedException {
        try (Refreshable context = new Refreshable()) {
            context.refresh();
            FakeLocks.FakeHold first = grant();
            assertThat(ran.next()).isEqualTo("term 1");

            try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
                child.setParent(context);
                child.register(Application.class);
                child.refresh();
                assertThat(locks.waiting(JOBS)).isZero();
            }

            assertThat(first.isReleased()).isFalse();
            while (!ran.isEmpty()) {
                assertThat(ran.next()).isEqualTo("term 1"); // told until now
            }
            assertThat(ran.next()).isEqualTo("term 1");
        }
    }

    private FakeLocks.FakeHold grant() {
        await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(JOBS) == 1);
        return locks.grant(JOBS);
    }

    /** Makes all its beans anew with each refresh, as a context of a web application without Boot does. */
    private final class Refreshable extends AbstractRefreshableApplicationContext {
        @Override
        protected void loadBeanDefinitions(DefaultListableBeanFactory beans) {
            ran = new Ran();
            locks = FakeLocks.withoutLease(Time.system());
            AnnotatedBeanDefinitionReader reader = new AnnotatedBeanDefinitionReader(beans, getEnvironment());
            reader.registerBean(Ran.class, () -> ran);
            reader.registerBean(FakeLocks.class, () -> locks);
            reader.register(Application.class, Job.class);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @ImportAutoConfiguration({
        HighlanderAutoConfiguration.class,
        HighlanderSchedulingAutoConfiguration.class,
        TaskSchedulingAutoConfiguration.class
    })
    static class Application {}

    record Job(Ran ran) {
        @Scheduled(fixedDelay = 10)
        @ClusterSingleton("jobs")
        void tick(Term term) {
            ran.tell("term " + term.token());
        }
    }
}
