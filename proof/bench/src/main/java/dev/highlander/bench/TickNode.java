package dev.highlander.bench;

import static dev.highlander.bench.Timetable.JOBS;
import static dev.highlander.bench.Timetable.LEASE;
import static dev.highlander.bench.Timetable.PERIOD;

import com.github.kagkarlsson.scheduler.HeartbeatState;
import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.SchedulerName;
import com.github.kagkarlsson.scheduler.task.helper.RecurringTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.Schedules;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.drills.LineLog;
import dev.highlander.drills.Orders;
import dev.highlander.drills.judge.Line;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.CronTrigger;

/** A node that runs the jobs of the {@link Timetable} with one library, configured as its guide recommends. */
public final class TickNode {
    private static final int STEPS = 10;

    /** The ways to run the jobs. */
    enum Contender {
        RECORDS("**Highlander**"),
        NO_RECORDS("**Highlander** without stored records"),
        SHEDLOCK("ShedLock"),
        DB_SCHEDULER("db-scheduler");

        final String title;

        Contender(String title) {
            this.title = title;
        }
    }

    private final String name;
    private final String url;
    private final LineLog log;

    private TickNode(String name, String url, Path log) {
        this.name = name;
        this.url = url;
        this.log = new LineLog(log);
    }

    /** Takes the contender, the node's name, the URL of the database and the path of the log. Runs until its input ends. */
    public static void main(String[] args) throws InterruptedException {
        Orders.obey(_ -> {});
        TickNode node = new TickNode(args[1], args[2], Path.of(args[3]));
        switch (Contender.valueOf(args[0])) {
            case RECORDS -> node.highlander(true);
            case NO_RECORDS -> node.highlander(false);
            case SHEDLOCK -> node.shedLock();
            case DB_SCHEDULER -> node.dbScheduler();
        }
        new CountDownLatch(1).await();
    }

    private void highlander(boolean records) {
        LockSettings settings = LockSettings.of(url).node(Node.named(name)).lease(Lease.of(Duration.ofMillis(LEASE)));
        Highlander highlander = Highlander.connect(records ? settings : settings.set("job-records", "false"))
                .outlast(Duration.ofMillis(PERIOD));
        IntStream.range(0, JOBS).forEach(job -> {
            // Highlander's cron has no seconds.
            Schedule schedule = Schedule.calendar(
                    Timetable.cron(job),
                    after -> Optional.of(
                            Instant.ofEpochMilli(Timetable.latestTick(job, after.toEpochMilli()) + PERIOD)));
            var _ = highlander.schedule(Timetable.name(job), schedule, run -> work(job, run.term()::ensureHeld));
        });
        tellWhenReady(highlander, log);
    }

    static void tellWhenReady(Highlander highlander, LineLog log) {
        var _ = highlander.locks().listen(_ -> tellIfReady(highlander, log));
        tellIfReady(highlander, log);
    }

    private static void tellIfReady(Highlander highlander, LineLog log) {
        if (highlander.locks().condition().phase() == Condition.Phase.READY) {
            log.add(Line.Kind.READY, 0);
        }
    }

    /** The example in ShedLock's guide locks a job for at least and at most 14 of its 15 minutes. */
    private void shedLock() {
        LockingTaskExecutor locking = new DefaultLockingTaskExecutor(ShedLockNode.locksIn(Pool.of(url, name)));
        Duration locked = Duration.ofMillis(PERIOD * 14 / 15);
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.setPoolSize(JOBS);
        scheduler.setWaitForTasksToCompleteOnShutdown(true);
        scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        scheduler.setAwaitTerminationSeconds(30);
        scheduler.initialize();
        Runtime.getRuntime().addShutdownHook(new Thread(scheduler::shutdown));
        IntStream.range(0, JOBS).forEach(job -> {
            Runnable task = () -> work(job, LockAssert::assertLocked);
            var _ = scheduler.schedule(
                    () -> locking.executeWithLock(
                            task, new LockConfiguration(Instant.now(), Timetable.name(job), locked, locked)),
                    new CronTrigger(Timetable.cron(job), ZoneOffset.UTC));
        });
        log.add(Line.Kind.READY, 0);
    }

    /** Creates db-scheduler's table. */
    static SchedulerBuilder dbSchedulerIn(HikariDataSource pool) {
        Pool.create(pool, """
                create table if not exists scheduled_tasks (task_name text, task_instance text, task_data bytea,
                    execution_time timestamptz not null, picked boolean not null, picked_by text, last_success timestamptz,
                    last_failure timestamptz, consecutive_failures int, last_heartbeat timestamptz, version bigint not null,
                    priority smallint, primary key (task_name, task_instance))""");
        return Scheduler.create(pool);
    }

    private void dbScheduler() {
        List<RecurringTask<Void>> tasks = IntStream.range(0, JOBS)
                .mapToObj(job -> Tasks.recurring(
                                Timetable.name(job), Schedules.cron(Timetable.cron(job), ZoneOffset.UTC))
                        .execute((_, context) -> work(
                                job,
                                () -> ensureAlive(
                                        context.getCurrentlyExecuting().getHeartbeatState()))))
                .toList();
        dbSchedulerIn(Pool.of(url, name))
                .startTasks(tasks)
                .schedulerName(new SchedulerName.Fixed(name))
                .pollingInterval(Duration.ofMillis(500))
                .heartbeatInterval(Duration.ofMillis(LEASE / SchedulerBuilder.DEFAULT_MISSED_HEARTBEATS_LIMIT))
                .registerShutdownHook()
                .build()
                .start();
        log.add(Line.Kind.READY, 0);
    }

    /** The limit is that of db-scheduler's example for monitoring heartbeats. */
    private static void ensureAlive(HeartbeatState heartbeats) {
        if (heartbeats.getFractionDead() >= 0.7) {
            throw new IllegalStateException("Another node may soon take this run for dead.");
        }
    }

    /** The task of all contenders. Before each step, {@code check} throws if the library knows that the run must end. */
    private void work(int job, Runnable check) {
        long run = TickCount.token(job, System.currentTimeMillis());
        log.add(Line.Kind.START, run);
        try {
            for (int step = 0; step < STEPS; step++) {
                Thread.sleep(Timetable.WORK / STEPS);
                check.run();
                log.add(step < STEPS - 1 ? Line.Kind.RUN : Line.Kind.STOP, run);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The run was interrupted.", e);
        }
    }
}
