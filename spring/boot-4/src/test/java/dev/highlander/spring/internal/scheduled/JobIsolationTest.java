package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.job.Run;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Ran;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

/** A hung run must not occupy the scheduler's only thread, or the jobs of all other keys would stop in silence. */
@Tag("slow")
class JobIsolationTest extends ScheduledFixture {
    @Test
    void another_key_goes_on_with_the_scheduler_of_boot() {
        goesOn(application(TwoKeys.class));
    }

    @Test
    void another_key_goes_on_without_a_scheduler() {
        goesOn(withoutScheduler(TwoKeys.class));
    }

    @Test
    void another_key_goes_on_although_the_scheduler_has_one_thread_for_all_delays() {
        goesOn(withoutScheduler(TwoKeys.class).withBean(SimpleAsyncTaskScheduler.class));
    }

    @Test
    void another_key_goes_on_with_an_executor_as_the_scheduler() {
        goesOn(withoutScheduler(TwoKeys.class)
                .withBean(ScheduledExecutorService.class, () -> Executors.newScheduledThreadPool(1)));
    }

    private void goesOn(ApplicationContextRunner application) {
        application.run(context -> assertThat(ran.next()).isEqualTo("went on"));
    }

    @Test
    void a_time_limit_interrupts_the_run_and_a_retry_follows() {
        application(Limited.class)
                .withPropertyValues("limit=200ms", "retries=1")
                .run(context -> {
                    assertThat(awaitOutcome(context, Outcome.TIMED_OUT).attempt())
                            .isOne();
                    assertThat(ran.next()).isEqualTo("try 2");
                });
    }

    static class TwoKeys {
        private final Ran ran;
        private volatile boolean hangs;

        TwoKeys(Ran ran) {
            this.ran = ran;
        }

        @Scheduled(fixedDelay = 10)
        @ClusterSingleton(value = "prices", grace = "10ms")
        void prices() throws InterruptedException {
            hangs = true;
            new CountDownLatch(1).await();
        }

        @Scheduled(fixedDelay = 10)
        @ClusterSingleton(value = "invoices", grace = "10ms")
        void invoices() {
            if (hangs) {
                ran.tell("went on");
            }
        }
    }

    record Limited(Ran ran) {
        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        @ClusterSingleton(value = "jobs", timeLimit = "${limit}", retries = "${retries}", retryPause = "#{'1ms'}")
        void run(Run run) throws InterruptedException {
            if (run.attempt() == 1) {
                new CountDownLatch(1).await();
            }
            ran.tell("try " + run.attempt());
        }
    }
}
