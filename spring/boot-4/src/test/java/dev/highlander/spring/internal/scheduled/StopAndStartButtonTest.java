package dev.highlander.spring.internal.scheduled;

import static dev.highlander.spring.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import dev.highlander.spring.internal.actuator.LocksWatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/** Applications stop and start the schedules of a bean by calling Spring's processor, which ignores the name that they give. */
@Tag("slow")
class StopAndStartButtonTest extends ScheduledFixture {
    private final Log log = Log.of("dev.highlander.spring");

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void the_start_leaves_a_singleton_to_its_key() {
        application(ThreeBeans.class, Button.class).run(context -> {
            for (Object bean : formsOfFirst(context)) {
                assertThat(startsInSpring(context, bean)).isFalse();
            }
        });
    }

    @Test
    void the_start_leaves_a_singleton_to_its_key_even_if_the_schedule_was_off_at_first() {
        application(ThreeBeans.class).withPropertyValues("cron=-").run(context -> {
            TestPropertyValues.of("cron=@yearly").applyTo(context);

            assertThat(startsInSpring(context, context.getBean("first"))).isFalse();
        });
    }

    @Test
    void both_still_work_for_a_plain_bean_of_the_same_class() {
        application(ThreeBeans.class).run(context -> {
            Object plain = context.getBean("plain");

            processor(context).postProcessBeforeDestruction(plain, "any");

            assertThat(processor(context).requiresDestruction(plain)).isFalse();
            assertThat(startsInSpring(context, plain)).isTrue();
            assertThat(warnings()).isEmpty();
        });
    }

    @Test
    void the_buttons_close_and_open_the_singleton_of_their_bean() {
        application(ThreeBeans.class, Button.class).run(context -> {
            for (Object bean : formsOfFirst(context)) {
                processor(context).postProcessBeforeDestruction(bean, "any");
                await().atMost(TIMEOUT).until(() -> keys(context).equals(List.of("second")));
                assertThat(context.getBean(LocksWatch.class).switchedOff()).containsExactly("first");

                processor(context).postProcessAfterInitialization(bean, "any");
                await().atMost(TIMEOUT).until(() -> keys(context).equals(List.of("first", "second")));
                assertThat(context.getBean(LocksWatch.class).switchedOff()).isEmpty();
            }

            assertThat(warnings()).hasSize(3).allMatch(line -> line.contains("\"first\""));
        });
    }

    @Test
    void the_open_run_finishes_beyond_its_grace_and_no_further_one_begins() {
        application(Payouts.class).run(context -> {
            Payouts payouts = context.getBean(Payouts.class);
            assertThat(ran.next()).isEqualTo("began");
            Singleton singleton = singleton(context);

            processor(context).postProcessBeforeDestruction(payouts, "any");

            await().during(Duration.ofMillis(300)).atMost(TIMEOUT).until(singleton::isRunning);
            payouts.mayEnd.release();
            await().atMost(TIMEOUT)
                    .until(() -> singleton.state() == State.CLOSED
                            && locks.holds().get(0).isReleased());
            assertThat(ran.next()).isEqualTo("finished");
            assertThat(ran.isEmpty()).isTrue();

            processor(context).postProcessAfterInitialization(payouts, "any");
            assertThat(ran.next()).isEqualTo("began");
        });
    }

    @Test
    void a_start_during_that_run_keeps_the_key() {
        application(Payouts.class).run(context -> {
            Payouts payouts = context.getBean(Payouts.class);
            assertThat(ran.next()).isEqualTo("began");

            processor(context).postProcessBeforeDestruction(payouts, "any");
            processor(context).postProcessAfterInitialization(payouts, "any");
            payouts.mayEnd.release();

            assertThat(List.of(ran.next(), ran.next())).containsExactly("finished", "began");
            assertThat(locks.holds()).hasSize(1);
        });
    }

    @Test
    void a_shutdown_gives_that_run_only_its_grace() {
        application(Payouts.class).run(context -> {
            assertThat(ran.next()).isEqualTo("began");
            processor(context).postProcessBeforeDestruction(context.getBean(Payouts.class), "any");
        });

        assertThat(locks.holds().get(0).isReleased()).isTrue();
        assertThat(ran.isEmpty()).isTrue();
    }

    static class Payouts {
        final Semaphore mayEnd = new Semaphore(0);
        private final Ran ran;

        Payouts(Ran ran) {
            this.ran = ran;
        }

        @Scheduled(fixedRate = 10)
        @ClusterSingleton(value = "jobs", grace = "10ms")
        void pay() throws InterruptedException {
            ran.tell("began");
            mayEnd.acquire();
            ran.tell("finished");
        }
    }

    private static List<String> keys(ApplicationContext context) {
        return context.getBean(Highlander.class).singletons().stream()
                .map(each -> each.key().toString())
                .sorted()
                .toList();
    }

    @Test
    void a_refresh_and_a_shutdown_are_no_stop() {
        application(Mixed.class, StopsAtShutdown.class).run(context -> {
            Mixed bean = context.getBean(Mixed.class);

            context.getBeanFactory().destroyBean(bean); // as a refresh does

            assertThat(processor(context).requiresDestruction(bean)).isFalse();
        });
        assertThat(warnings()).isEmpty();
    }

    @Test
    void two_beans_of_one_class_need_a_key_on_each_bean_method() {
        assertRefused(application().withBean("one", Mixed.class).withBean("two", Mixed.class), "\"jobs\"", "@Bean");
        application(ThreeBeans.class).run(context -> assertThat(jobs(context)).hasSize(2));
    }

    private List<String> warnings() {
        return log.all().stream().filter(line -> line.contains("Request.pause")).toList();
    }

    private static List<Object> formsOfFirst(ApplicationContext context) {
        Object bean = context.getBean("first");
        return List.of(
                bean,
                new ProxyFactory(bean).getProxy(),
                context.getBean(Button.class).first());
    }

    /** Spring has something to destroy only if it has scheduled a task of the bean itself. */
    private static boolean startsInSpring(ApplicationContext context, Object bean) {
        processor(context).postProcessAfterInitialization(bean, "any");
        return processor(context).requiresDestruction(bean);
    }

    private static ScheduledAnnotationBeanPostProcessor processor(ApplicationContext context) {
        return context.getBean(ScheduledAnnotationBeanPostProcessor.class);
    }

    static class Reminders {
        @Scheduled(cron = "${cron:@yearly}")
        void send() {}
    }

    static class ThreeBeans {
        @Bean
        @ClusterSingleton("first")
        Reminders first() {
            return new Reminders();
        }

        @Bean
        @ClusterSingleton("second")
        Reminders second() {
            return new Reminders();
        }

        @Bean
        Reminders plain() {
            return new Reminders();
        }
    }

    record Button(@Lazy Reminders first) {}

    static class Mixed extends Reminders {
        @Scheduled(cron = "@yearly")
        @ClusterSingleton("jobs")
        void report() {}
    }

    record StopsAtShutdown(ScheduledAnnotationBeanPostProcessor processor, Mixed bean) implements DisposableBean {
        @Override
        public void destroy() {
            processor.postProcessBeforeDestruction(bean, "any");
        }
    }
}
