package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Term;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Loss;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Ran;
import dev.highlander.testkit.FakeLocks;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ErrorHandler;

/** A run has the settings of its scheduler, whether they can be read or the scheduler has to get the call. */
@Tag("slow")
class SchedulerSettingsTest extends ScheduledFixture {
    @TestFactory
    Stream<DynamicTest> a_run_has_the_threads_the_decorator_and_the_handler_of_its_scheduler_and_its_term() {
        return Stream.<Supplier<TaskScheduler>>of(
                        ThreadPoolTaskScheduler::new,
                        OwnScheduler::new,
                        SimpleAsyncTaskScheduler::new,
                        () -> new ConcurrentTaskScheduler(Executors.newScheduledThreadPool(1, work -> {
                            Thread thread = new Thread(work, "mine-1");
                            thread.setDaemon(true);
                            return thread;
                        })))
                .map(Supplier::get)
                .map(scheduler -> DynamicTest.dynamicTest(
                        scheduler.getClass().getSimpleName(),
                        () -> new SchedulerSettingsTest().hasSettingsOf(scheduler)));
    }

    private void hasSettingsOf(TaskScheduler scheduler) {
        BeanWrapper settings = new BeanWrapperImpl(scheduler);
        if (settings.isWritableProperty("threadNamePrefix")) {
            settings.setPropertyValue("threadNamePrefix", "mine-");
        }
        settings.setPropertyValue("errorHandler", (ErrorHandler)
                error -> ran.tell(error.getClass().getSimpleName()));
        settings.setPropertyValue("taskDecorator", (TaskDecorator) task -> () -> {
            ran.tell("before");
            task.run();
            ran.tell("after");
        });
        withoutScheduler(Failing.class)
                .withBean(TaskScheduler.class, () -> scheduler)
                .run(context -> {
                    assertThat(List.of(ran.next(), ran.next(), ran.next(), ran.next()))
                            .containsExactly("before", "mine-1 under jobs", "IOException", "after");
                    awaitOutcome(context, Outcome.FAILED);
                });
    }

    @Test
    void a_call_on_the_thread_of_a_scheduler_is_interrupted_and_keeps_the_key_until_it_has_ended() {
        withoutScheduler(Slow.class).withBean(OwnScheduler.class).run(context -> {
            assertThat(ran.next()).isEqualTo("began");
            FakeLocks.FakeHold hold = locks.holds().get(0);

            locks.lose(JOBS, Loss.DISCONNECTED);

            assertThat(ran.next()).isEqualTo("interrupted");
            assertThat(hold.isReleased()).isFalse();
            context.getBean(Slow.class).end.countDown();
            await().atMost(TIMEOUT).until(hold::isReleased);
        });
    }

    @Test
    void a_call_that_still_waits_for_its_scheduler_never_begins_after_its_term() {
        OwnScheduler scheduler = new OwnScheduler();
        scheduler.initialize();
        CompletableFuture<String> busy = new CompletableFuture<>();
        scheduler.execute(busy::join);
        withoutScheduler(Tokens.class)
                .withBean(SchedulingConfigurer.class, () -> tasks -> tasks.setScheduler(scheduler))
                .run(context -> {
                    await().atMost(TIMEOUT)
                            .until(() -> scheduler
                                            .getScheduledThreadPoolExecutor()
                                            .getQueue()
                                            .size()
                                    == 1);
                    long first = locks.holds().get(0).token();

                    locks.lose(JOBS, Loss.DISCONNECTED);
                    await().atMost(TIMEOUT)
                            .until(() -> scheduler
                                            .getScheduledThreadPoolExecutor()
                                            .getQueue()
                                            .size()
                                    == 2);
                    busy.complete("");

                    assertThat(Long.parseLong(ran.next())).isGreaterThan(first);
                });
        scheduler.shutdown();
    }

    @Test
    void a_recorded_tick_runs_although_its_scheduler_is_shut_down() {
        OwnScheduler scheduler = new OwnScheduler();
        scheduler.initialize();
        scheduler.shutdown();
        withoutScheduler(Tokens.class)
                .withBean(SchedulingConfigurer.class, () -> tasks -> tasks.setScheduler(scheduler))
                .run(context -> awaitOutcome(context, Outcome.SUCCEEDED));
    }

    @Test
    void a_run_is_observed() {
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(context -> {
            ran.tell(context.getClass().getSimpleName());
            return false;
        });
        withoutScheduler(Tokens.class)
                .withBean(SchedulingConfigurer.class, () -> tasks -> tasks.setObservationRegistry(observations))
                .run(context -> assertThat(ran.next()).isEqualTo("ScheduledTaskObservationContext"));
    }

    @Test
    void the_methods_of_a_key_take_turns_where_they_would_share_a_thread() {
        assertThat(List.of(
                        meet(application(Delays.class)),
                        meet(withoutScheduler(Delays.class)),
                        meet(withoutScheduler(Delays.class).withBean(SimpleAsyncTaskScheduler.class))))
                .containsOnly("alone");
    }

    @Test
    void the_methods_of_a_key_run_in_parallel_on_a_pool() {
        assertThat(meet(application(Delays.class)
                        .withPropertyValues("spring.task.scheduling.pool.size=2", "wait=120000")))
                .isEqualTo("met");
    }

    private String meet(ApplicationContextRunner application) {
        List<String> told = new ArrayList<>();
        application
                .withPropertyValues("highlander.jobs.anew-each-term=true")
                .run(context -> told.addAll(List.of(ran.next(), ran.next())));
        return told.get(0);
    }

    @SuppressWarnings("serial")
    static class OwnScheduler extends ThreadPoolTaskScheduler {}

    record Failing(Ran ran) {
        @Scheduled(initialDelay = 0)
        @ClusterSingleton("jobs")
        void run() throws IOException {
            ran.tell(Thread.currentThread().getName() + " under "
                    + Term.current().orElseThrow().key());
            throw new IOException();
        }
    }

    record Tokens(Ran ran) {
        @Scheduled(initialDelay = 0)
        @ClusterSingleton("jobs")
        void run(Term term) {
            ran.tell(Long.toString(term.token()));
        }
    }

    static class Slow {
        private final Ran ran;
        private final CountDownLatch end = new CountDownLatch(1);

        Slow(Ran ran) {
            this.ran = ran;
        }

        @Scheduled(initialDelay = 0)
        @ClusterSingleton("jobs")
        void run() throws InterruptedException {
            ran.tell("began");
            try {
                end.await();
            } catch (InterruptedException e) {
                ran.tell("interrupted");
                end.await();
            }
        }
    }

    /** Each method waits a while for the other. */
    @ClusterSingleton("jobs")
    static class Delays {
        private final Ran ran;
        private final long waitMillis;
        private final CountDownLatch both = new CountDownLatch(2);

        Delays(Ran ran, @Value("${wait:100}") long waitMillis) {
            this.ran = ran;
            this.waitMillis = waitMillis;
        }

        @Scheduled(fixedDelay = 86_400_000)
        void one() throws InterruptedException {
            both.countDown();
            ran.tell(both.await(waitMillis, TimeUnit.MILLISECONDS) ? "met" : "alone");
        }

        @Scheduled(fixedDelay = 86_400_000)
        void two() throws InterruptedException {
            one();
        }
    }
}
