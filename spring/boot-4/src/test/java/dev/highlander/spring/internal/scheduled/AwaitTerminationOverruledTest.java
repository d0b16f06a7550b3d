package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Ran;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

/** A run was once interrupted after Spring's timeout of a phase, although its scheduler was set to await it for longer. */
class AwaitTerminationOverruledTest extends ScheduledFixture {
    @Test
    void the_period_of_boots_scheduler_is_the_grace() {
        finishes(application(Billing.class)
                .withPropertyValues(
                        "spring.task.scheduling.shutdown.await-termination=true",
                        "spring.task.scheduling.shutdown.await-termination-period=10m"));
    }

    @Test
    void so_is_that_of_the_scheduler_for_virtual_threads() {
        finishes(withoutScheduler(Billing.class).withBean(SimpleAsyncTaskScheduler.class, () -> {
            SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
            scheduler.setTaskTerminationTimeout(600_000);
            return scheduler;
        }));
    }

    private void finishes(ApplicationContextRunner application) {
        application
                .withConfiguration(AutoConfigurations.of(LifecycleAutoConfiguration.class))
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=10ms")
                .run(context -> {
                    assertThat(ran.next()).isEqualTo("began");
                    Billing billing = context.getBean(Billing.class);
                    Thread closing = new Thread(context::close);
                    closing.start();

                    closing.join(300); // many times the timeout
                    billing.end.countDown();

                    closing.join();
                    assertThat(List.of(ran.next(), ran.next())).containsExactly("finished", "destroyed");
                });
    }

    static class Billing implements DisposableBean {
        private final Ran ran;
        private final CountDownLatch end = new CountDownLatch(1);

        Billing(Ran ran) {
            this.ran = ran;
        }

        @Scheduled(initialDelay = 0)
        @ClusterSingleton("jobs")
        void bill() {
            ran.tell("began");
            try {
                end.await();
                ran.tell("finished");
            } catch (InterruptedException e) {
                ran.tell("interrupted");
            }
        }

        @Override
        public void destroy() {
            ran.tell("destroyed");
        }
    }
}
