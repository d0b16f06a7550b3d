package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Loss;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.TaskExecutionOutcome;

/** The error of a run that failed by itself during an orderly stop was once logged at the level DEBUG only. */
class ErrorOfTheLastRunTest extends ScheduledFixture {
    private ApplicationContextRunner withHandler() {
        return withoutScheduler(Failing.class).withBean(ThreadPoolTaskScheduler.class, () -> {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
            scheduler.setErrorHandler(error -> ran.tell("handled " + error));
            return scheduler;
        });
    }

    @Test
    void the_handler_gets_the_error_and_spring_lists_it() {
        withHandler().run(context -> {
            assertThat(ran.next()).isEqualTo("began");
            ScheduledTask task = List.copyOf(
                            context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                    .get(0);
            Thread closing = beginToClose(context, singleton(context));

            context.getBean(Failing.class).fail.countDown();

            closing.join();
            assertThat(task.getTask().getLastExecutionOutcome().status()).isEqualTo(TaskExecutionOutcome.Status.ERROR);
            assertThat(ran.next()).isEqualTo("handled java.io.IOException: not sent");
        });
    }

    @Test
    void the_history_has_an_error_that_the_handler_has_swallowed_and_nobody_logs_it_again() {
        try (Log log = Log.of("dev.highlander")) {
            withHandler().run(context -> {
                context.getBean(Failing.class).fail.countDown();

                assertThat(awaitOutcome(context, Outcome.FAILED).detail()).isEqualTo("java.io.IOException");
                assertThat(log.all()).noneMatch(line -> line.contains("failed"));
            });
        }
    }

    @Test
    void the_interrupt_of_a_lost_key_is_no_error_of_the_method() {
        withHandler().run(context -> {
            assertThat(ran.next()).isEqualTo("began");

            locks.lose(JOBS, Loss.DISCONNECTED);

            assertThat(ran.next()).isEqualTo("began");
            context.getBean(Failing.class).fail.countDown();
        });
    }

    static class Failing {
        private final Ran ran;
        private final CountDownLatch fail = new CountDownLatch(1);

        Failing(Ran ran) {
            this.ran = ran;
        }

        @Scheduled(initialDelay = 0)
        @ClusterSingleton(value = "jobs", grace = "10m")
        void report() throws InterruptedException, IOException {
            ran.tell("began");
            fail.await();
            throw new IOException("not sent");
        }
    }
}
