package dev.highlander.spring.internal.scheduled;

import static dev.highlander.spring.internal.scheduled.ShedLockBridgeTest.until;
import static dev.highlander.spring.internal.scheduled.ShedLockBridgeTest.withRun;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.spring.HighlanderSchedulingAutoConfiguration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The two rolling deployments of docs/coming-from.md, on Postgres: from ShedLock to both annotations, and then to Highlander. */
@Tag("thorough")
class LeavingShedLockTest {
    private static final String EVERY_SECOND = "* * * * * *";

    private final PostgresServer server = PostgresServer.shared(18);
    private final String url = server.url(server.newDatabase());
    private final LockProvider shedLock = ShedLockBridgeTest.shedLockIn(url);
    private final Work work = new Work(new JdbcTemplate(new DriverManagerDataSource(url)));
    private final List<AnnotationConfigApplicationContext> instances = new ArrayList<>();
    private int started;

    @AfterEach
    void stop() {
        instances.forEach(AnnotationConfigApplicationContext::close);
    }

    @Test
    void no_tick_is_repeated_and_no_runs_overlap() {
        start(OnlyShedLock.class);
        start(OnlyShedLock.class);
        until(() -> work.dailyRuns.get() > 0 && !work.locked.isEmpty());

        replaceOldest(Both.class);
        until(() ->
                withRun(instances.get(1), Outcome.SUCCEEDED, Outcome.SKIPPED).size() == 3);
        // For two ticks, only ShedLock's instance runs the jobs. The next holder finds these ticks missing from its
        // record.
        instances.remove(1).close();
        awaitMore(work.locked, 2);
        start(Both.class);
        awaitMore(work.begun, 1);
        replaceOldest(Both.class);
        awaitMore(work.begun, 1);
        assertThat(work.lateWithBoth).isEmpty();

        replaceOldest(OnlyHighlander.class);
        awaitMore(work.begun, 1);
        replaceOldest(OnlyHighlander.class);
        awaitMore(work.begun, 2);

        assertThat(work.locked).doesNotHaveDuplicates();
        assertThat(work.begun).doesNotHaveDuplicates();
        assertThat(work.overlaps).hasValue(0);
        assertThat(work.dailyRuns).hasValue(1);
    }

    private static void awaitMore(List<Instant> ticks, int more) {
        int before = ticks.size();
        until(() -> ticks.size() >= before + more);
    }

    private void replaceOldest(Class<?> release) {
        start(release);
        instances.remove(0).close();
    }

    private void start(Class<?> release) {
        AnnotationConfigApplicationContext instance = new AnnotationConfigApplicationContext();
        instances.add(instance);
        instance.registerBean(Work.class, () -> work);
        instance.register(release);
        if (release == OnlyHighlander.class) {
            instance.register(Scheduling.class);
        } else {
            instance.registerBean(LockProvider.class, () -> shedLock);
            instance.register(ShedLockBridgeTest.MethodProxy.class);
        }
        if (release != OnlyShedLock.class) {
            TestPropertyValues.of(
                            "highlander.postgres.url=" + url,
                            "highlander.node=instance-" + ++started,
                            "highlander.lease=8s",
                            "highlander.when-stuck=report")
                    .applyTo(instance);
            instance.register(HighlanderAutoConfiguration.class, HighlanderSchedulingAutoConfiguration.class);
        }
        instance.refresh();
    }

    /** The work of all instances. */
    static final class Work {
        /** The seconds in which ShedLock let the job {@code tick} run. A busy machine may delay the run itself. */
        final List<Instant> locked = new CopyOnWriteArrayList<>();

        /** The ticks of the job {@code busy} that ran under Highlander. */
        final List<Instant> begun = new CopyOnWriteArrayList<>();

        final List<Instant> lateWithBoth = new CopyOnWriteArrayList<>();
        final AtomicInteger overlaps = new AtomicInteger();
        final AtomicInteger dailyRuns = new AtomicInteger();
        private final AtomicInteger running = new AtomicInteger();
        private final JdbcTemplate database;

        Work(JdbcTemplate database) {
            this.database = database;
        }

        void noteLock() {
            var at = database.queryForObject("select locked_at from shedlock where name = 'tick'", LocalDateTime.class);
            locked.add(Objects.requireNonNull(at).toInstant(ZoneOffset.UTC).truncatedTo(ChronoUnit.SECONDS));
        }

        void beBusy() throws InterruptedException {
            if (running.incrementAndGet() > 1) {
                overlaps.incrementAndGet();
            }
            try {
                Thread.sleep(200);
            } finally {
                running.decrementAndGet();
            }
        }
    }

    @Configuration
    @EnableScheduling
    static class Scheduling {}

    static class OnlyShedLock {
        private final Work work;

        OnlyShedLock(Work work) {
            this.work = work;
        }

        @Scheduled(cron = EVERY_SECOND)
        @SchedulerLock(name = "tick", lockAtLeastFor = "1s")
        public void tick() {
            work.noteLock();
        }

        @Scheduled(cron = EVERY_SECOND)
        @SchedulerLock(name = "busy")
        public void busy() throws InterruptedException {
            work.beBusy();
        }

        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        @SchedulerLock(name = "daily", lockAtLeastFor = "23h", lockAtMostFor = "23h")
        public void daily() {
            work.dailyRuns.incrementAndGet();
        }
    }

    static class Both {
        private final Work work;

        Both(Work work) {
            this.work = work;
        }

        @Scheduled(cron = EVERY_SECOND)
        @SchedulerLock(name = "tick", lockAtLeastFor = "1s")
        @ClusterSingleton("tick")
        public void tick() {
            work.noteLock();
        }

        @Scheduled(cron = EVERY_SECOND)
        @SchedulerLock(name = "busy")
        @ClusterSingleton("busy")
        public void busy(Run run) throws InterruptedException {
            if (run.tick().isBefore(run.term().since().truncatedTo(ChronoUnit.MILLIS))) {
                work.lateWithBoth.add(run.tick());
            }
            work.begun.add(run.tick());
            work.beBusy();
        }

        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        @SchedulerLock(name = "daily", lockAtLeastFor = "23h", lockAtMostFor = "23h")
        @ClusterSingleton("daily")
        public void daily() {
            work.dailyRuns.incrementAndGet();
        }
    }

    static class OnlyHighlander {
        private final Work work;

        OnlyHighlander(Work work) {
            this.work = work;
        }

        @Scheduled(cron = EVERY_SECOND)
        @ClusterSingleton("busy")
        public void busy(Run run) throws InterruptedException {
            work.begun.add(run.tick());
            work.beBusy();
        }

        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        @ClusterSingleton("daily")
        public void daily() {
            work.dailyRuns.incrementAndGet();
        }
    }
}
