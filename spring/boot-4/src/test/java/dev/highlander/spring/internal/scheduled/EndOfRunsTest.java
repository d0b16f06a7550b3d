package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Term;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Loss;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.TaskExecutionOutcome;

/** The fate of a run, its error and the next tick when the application stops or loses its key. */
@Tag("slow")
class EndOfRunsTest extends ScheduledFixture {
    private ApplicationContextRunner withHandler() {
        return withHandler(Failing.class);
    }

    private ApplicationContextRunner withHandler(Class<?> job) {
        return withoutScheduler(job).withBean(ThreadPoolTaskScheduler.class, () -> {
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
            try (Log log = Log.of("dev.highlander.job")) {
                locks.lose(JOBS, Loss.DISCONNECTED);

                assertThat(ran.next()).isEqualTo("began");
                log.awaits("has not finished");
                assertThat(log.withErrors()).isEmpty();
            }
            context.getBean(Failing.class).fail.countDown();
        });
    }

    @Test
    void the_warning_about_a_run_that_a_shutdown_interrupts_carries_its_last_error() throws InterruptedException {
        try (Log log = Log.of("dev.highlander")) {
            withHandler(FailingAtTheEnd.class)
                    .run(context -> assertThat(ran.next()).isEqualTo("began"));

            log.awaits("has not finished");
            assertThat(log.withErrors()).singleElement().asString().contains("has not finished", "3 are not sent");
            assertThat(ran.isEmpty()).as("the error handler is not called").isTrue();
        }
    }

    record FailingAtTheEnd(Ran ran) {
        @Scheduled(initialDelay = 0)
        @ClusterSingleton(value = "jobs", grace = "10ms")
        void report() throws IOException {
            try {
                ran.tell("began");
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                throw new IOException("3 are not sent", e);
            }
        }
    }

    /** Spring's timeout of a phase must not interrupt a run that its scheduler is set to await for longer. */
    @Test
    void the_period_of_boots_scheduler_is_the_grace() {
        finishes(application(Billing.class)
                .withPropertyValues(
                        "spring.task.scheduling.shutdown.await-termination=true",
                        "spring.task.scheduling.shutdown.await-termination-period=10m"));
    }

    @Test
    void the_period_of_the_scheduler_for_virtual_threads_is_the_grace() {
        finishes(withoutScheduler(Billing.class).withBean(SimpleAsyncTaskScheduler.class, () -> {
            SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
            scheduler.setTaskTerminationTimeout(600_000);
            return scheduler;
        }));
    }

    @Test
    void spring_keeps_its_beans_for_the_grace_of_the_annotation() {
        finishes(application(Billing.class).withPropertyValues("billing.grace=10m"));
    }

    /** The tick is waiting for the scheduler's thread when its instance is stopped. */
    @Test
    void the_next_instance_runs_the_tick_that_had_to_wait() {
        application(SameTick.class).run(context -> {
            assertThat(ran.next()).isEqualTo("first began");
            await().atMost(TIMEOUT)
                    .until(() -> Instant.now()
                            .isAfter(context.getBean(SameTick.class).began.plusSeconds(1)));
            Thread closing = beginToClose(context, singleton(context));
            context.getBean(SameTick.class).end.countDown();
            closing.join();
        });

        Instant stopped = Instant.now();
        application(Successor.class)
                .run(context -> assertThat(Instant.parse(ran.next())).isBefore(stopped));
    }

    /** Connections are tied to the current term, and cancel their statements when it is killed. */
    @Test
    void the_time_limit_kills_the_current_term_of_the_run() {
        application(Limited.class).run(context -> assertThat(ran.next()).isEqualTo("killed true, held true"));
    }

    record Limited(Ran ran) {
        @Scheduled(fixedDelay = 200)
        @ClusterSingleton(value = "jobs", timeLimit = "200ms")
        void hang() {
            Term term = Term.current().orElseThrow();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                ran.tell("killed " + term.isKilled() + ", held " + term.isHeld());
            }
        }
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

    static class Billing implements DisposableBean {
        private final Ran ran;
        private final CountDownLatch end = new CountDownLatch(1);

        Billing(Ran ran) {
            this.ran = ran;
        }

        @Scheduled(initialDelay = 0)
        @ClusterSingleton(value = "jobs", grace = "${billing.grace:}")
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

    @ClusterSingleton(value = "jobs", grace = "10m")
    static class SameTick {
        private final Ran ran;
        private final CountDownLatch end = new CountDownLatch(1);
        private volatile Instant began = Instant.MIN;

        SameTick(Ran ran) {
            this.ran = ran;
        }

        @Scheduled(initialDelay = 0)
        void first() throws InterruptedException {
            began = Instant.now();
            ran.tell("first began");
            end.await();
        }

        @Scheduled(initialDelay = 500, fixedRate = 86_400_000)
        void second() {
            ran.tell("second did not wait");
        }
    }

    @ClusterSingleton(value = "jobs", grace = "10m")
    record Successor(Ran ran) {
        @Scheduled(fixedRate = 86_400_000)
        void second(Run run) {
            ran.tell(run.tick().toString());
        }
    }
}
