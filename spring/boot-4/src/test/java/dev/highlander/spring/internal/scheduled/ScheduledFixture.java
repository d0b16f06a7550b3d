package dev.highlander.spring.internal.scheduled;

import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.test.util.ReflectionTestUtils;

/** Applications with Boot's scheduler, on fake locks that store the records of jobs and grant each key at once. */
abstract class ScheduledFixture {
    static final Key JOBS = Key.of("jobs");
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    final Ran ran = new Ran();
    final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();

    @AfterEach
    void closeLocks() {
        locks.close();
    }

    ApplicationContextRunner application(Class<?>... definitions) {
        return withoutScheduler(definitions)
                .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class));
    }

    ApplicationContextRunner withoutScheduler(Class<?>... definitions) {
        return Fakes.plain()
                .withInitializer(
                        context -> context.getBeanFactory().registerSingleton("locks", locks)) // not closed with it
                .withBean(Ran.class, () -> ran)
                .withPropertyValues("highlander.when-stuck=report") // halting would end the tests
                .withUserConfiguration(Scheduling.class)
                .withUserConfiguration(definitions);
    }

    static List<JobStatus> jobs(ApplicationContext context) {
        return context.getBean(Highlander.class).jobs();
    }

    /** Waits for an entry with this outcome in the history of any job. */
    static RunRecord awaitOutcome(ApplicationContext context, Outcome outcome) {
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(
                        () -> jobs(context).stream()
                                .flatMap(job -> job.history().stream())
                                .filter(entry -> entry.outcome() == outcome)
                                .findFirst(),
                        entry -> entry.isPresent())
                .orElseThrow();
    }

    /** Returns the thread that closes the context, once {@code singleton} is stopping. */
    static Thread beginToClose(ConfigurableApplicationContext context, Singleton singleton) {
        Thread closing = new Thread(context::close);
        closing.start();
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> singleton.state() == State.STOPPING);
        // The state changes just before the jobs are asked to stop, so wait for the end of that decision too.
        Agenda decisions = (Agenda) ReflectionTestUtils.getField(((OpenSingleton) singleton).runner(), "decisions");
        await().atMost(TIMEOUT).until(CompletableFuture.runAsync(() -> {}, decisions::execute)::isDone);
        return closing;
    }

    static Singleton singleton(ApplicationContext context) {
        return context.getBean(Highlander.class).singletons().get(0);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}
}
