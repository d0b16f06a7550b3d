package dev.highlander.bench;

import dev.highlander.Highlander;
import dev.highlander.bench.TickNode.Contender;
import dev.highlander.drills.LineLog;
import dev.highlander.drills.Orders;
import dev.highlander.drills.judge.Line;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.job.Schedule;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.CountDownLatch;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.CronTrigger;

/** A node with the one job of {@link LongRun}. Highlander has its defaults, and ShedLock follows its guide. */
public final class LongRunNode {
    /** The wait after a crash does not depend on the period, so it is the same for an hourly job. */
    static final Duration PERIOD = Duration.ofMinutes(3);

    private static final Duration WORK = Duration.ofSeconds(80);
    private static final String CRON = "*/" + PERIOD.toMinutes() + " * * * *";

    private LongRunNode() {}

    /** Takes the arguments of {@link TickNode#main}. Runs until its input ends. */
    public static void main(String[] args) throws InterruptedException {
        Orders.obey(_ -> {});
        LineLog log = new LineLog(Path.of(args[3]));
        if (Contender.valueOf(args[0]) == Contender.SHEDLOCK) {
            shedLock(args[1], args[2], log);
        } else {
            highlander(args[1], args[2], log);
        }
        new CountDownLatch(1).await();
    }

    private static void highlander(String name, String url, LineLog log) {
        Highlander highlander = Highlander.connect(LockSettings.of(url).node(Node.named(name)));
        var _ = highlander.schedule("job", Schedule.cron(CRON), _ -> work(log));
        TickNode.tellWhenReady(highlander, log);
    }

    /** The example in ShedLock's guide locks a job for at least and at most 14 of its 15 minutes. */
    private static void shedLock(String name, String url, LineLog log) {
        LockingTaskExecutor locking = new DefaultLockingTaskExecutor(ShedLockNode.locksIn(Pool.of(url, name)));
        Duration locked = PERIOD.multipliedBy(14).dividedBy(15);
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.initialize();
        Runnable task = () -> work(log);
        var _ = scheduler.schedule(
                () -> locking.executeWithLock(task, new LockConfiguration(Instant.now(), "job", locked, locked)),
                new CronTrigger("0 " + CRON, ZoneOffset.UTC));
        log.add(Line.Kind.READY, 0);
    }

    private static void work(LineLog log) {
        long run = TickCount.token(0, System.currentTimeMillis());
        long end = MachineClock.nanos() + WORK.toNanos();
        log.add(Line.Kind.START, run);
        try {
            while (MachineClock.nanos() < end) {
                Thread.sleep(250);
                log.add(Line.Kind.RUN, run);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The run was interrupted.", e);
        }
        log.add(Line.Kind.STOP, run);
    }
}
