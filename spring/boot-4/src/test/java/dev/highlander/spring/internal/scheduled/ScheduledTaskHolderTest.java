package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.spring.ClusterSingleton;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** A run through Spring's {@link ScheduledTaskHolder} must not take the next tick of a cron schedule away. */
class ScheduledTaskHolderTest extends ScheduledFixture {
    private static ScheduledTask task(ApplicationContext context) {
        ScheduledTaskHolder holder = context.getBean(ScheduledTaskHolder.class);
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(
                        () -> List.copyOf(holder.getScheduledTasks()),
                        all -> all.size() == 1 && all.get(0).nextExecution() != null)
                .get(0);
    }

    @Test
    void each_call_runs_the_method_to_its_end_and_leaves_the_next_tick() {
        application(Yearly.class).run(context -> {
            ScheduledTask task = task(context);
            Instant next = jobs(context).get(0).next().orElseThrow();

            task.getTask().getRunnable().run();
            assertThat(context.getBean(Yearly.class).runs).hasValue(1);
            assertThatThrownBy(task.getTask().getRunnable()::run).hasMessage("the second run");

            assertThat(awaitOutcome(context, Outcome.FAILED).byHand()).isTrue();
            assertThat(jobs(context).get(0).next()).contains(next);
            assertThat(task.nextExecution()).isBetween(next.minusSeconds(60), next.plusSeconds(60));
        });
    }

    @Test
    void a_task_that_was_kept_runs_nothing_without_the_key() {
        application(Yearly.class).run(context -> {
            ScheduledTask task = task(context);
            singleton(context).close();

            assertThatThrownBy(task.getTask().getRunnable()::run).hasMessageContaining("no longer holds the key jobs");
            assertThat(context.getBean(Yearly.class).runs).hasValue(0);
        });
    }

    @Test
    void a_cancelled_task_leaves_its_ticks_out_and_records_that() {
        application(Often.class).run(context -> {
            task(context).cancel(false);

            assertThat(awaitOutcome(context, Outcome.FAILED).detail()).endsWith("CancellationException");
        });
    }

    static class Yearly {
        private final AtomicInteger runs = new AtomicInteger();

        @Scheduled(cron = "@yearly")
        @ClusterSingleton("jobs")
        void report() {
            if (runs.incrementAndGet() == 2) {
                throw new IllegalStateException("the second run");
            }
        }
    }

    static class Often {
        @Scheduled(fixedDelay = 100)
        @ClusterSingleton("jobs")
        void poll() {}
    }
}
