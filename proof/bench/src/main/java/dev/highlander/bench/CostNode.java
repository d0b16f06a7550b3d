package dev.highlander.bench;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerName;
import com.github.kagkarlsson.scheduler.task.ExecutionComplete;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.job.Schedule;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.page.internal.NodeSource;
import dev.highlander.page.internal.Page;
import dev.highlander.page.internal.Picture;
import dev.highlander.page.internal.Picture.Permit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;

/** A node in this JVM that runs the jobs of a {@link CostPlan} with one library, through a wire of its own. */
final class CostNode implements AutoCloseable {

    private static final long ROUND_TRIP_NANOS = 2_000_000;

    /** As long as the name of a pod, because each entry of a history has it. */
    final String name = "billing-service-" + UUID.randomUUID().toString().substring(0, 18);

    final SilentProxy wire;

    private final String url;
    private final CostPlan plan;
    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private Optional<Page> page = Optional.empty();

    private record Reply(Thread connection, Instant at) {}

    CostNode(CostServer server, CostPlan plan) {
        this.plan = plan;
        this.wire = new SilentProxy(server.process().port());
        this.url = server.url().apply(wire.port());
        closers.push(wire::close);
        wire.beforeEachReply(() -> {
            replies.add(new Reply(Thread.currentThread(), Instant.now()));
            LockSupport.parkNanos(ROUND_TRIP_NANOS);
        });
    }

    void startHighlander() {
        Highlander highlander = Highlander.connect(LockSettings.of(url).node(Node.named(name)))
                .outlast(Duration.ofMinutes(3)) // the default, but setting it makes runs reserve on any Redis
                .whenStuck(WhenStuck.REPORT) // a halt would end all nodes
                .withoutShutdownHook();
        closers.push(highlander::close);
        Schedule schedule = Schedule.calendar("plan", after -> Optional.of(plan.tickAfter(after)));
        CostPlan.JOBS.forEach(job -> highlander.schedule(job, schedule, run -> plan.run(name, job, run.tick())));
        Picture.Site site = new Picture.Site("", "", Permit.OFF, "", Permit.OFF, "");
        page = Optional.of(new Page(new NodeSource(highlander), site, Page.LINGER_OF_NODE));
        closers.push(page.get()::close);
    }

    void startShedLock() {
        LockingTaskExecutor locks = new DefaultLockingTaskExecutor(ShedLockNode.locksIn(pool()));
        ScheduledExecutorService timer = Executors.newScheduledThreadPool(CostPlan.JOBS.size());
        closers.push(timer::shutdownNow);
        CostPlan.JOBS.forEach(job -> lockAtNextTick(locks, timer, job));
    }

    private void lockAtNextTick(LockingTaskExecutor locks, ScheduledExecutorService timer, String job) {
        Instant tick = plan.tickAfter(Instant.now());
        Runnable task = () -> plan.run(name, job, tick);
        Runnable attempt = () -> {
            locks.executeWithLock(
                    task, new LockConfiguration(Instant.now(), job, Duration.ofMinutes(5), Duration.ofSeconds(3)));
            lockAtNextTick(locks, timer, job);
        };
        var _ = timer.schedule(attempt, Duration.between(Instant.now(), tick).toNanos(), TimeUnit.NANOSECONDS);
    }

    void startDbScheduler() {
        var schedule = new com.github.kagkarlsson.scheduler.task.schedule.Schedule() {
            @Override
            public Instant getNextExecutionTime(ExecutionComplete last) {
                return plan.tickAfter(last.getTimeDone());
            }

            @Override
            public boolean isDeterministic() {
                return true;
            }
        };
        Scheduler scheduler = TickNode.dbSchedulerIn(pool())
                .schedulerName(new SchedulerName.Fixed(name))
                .startTasks(CostPlan.JOBS.stream()
                        .map(job -> Tasks.recurring(job, schedule)
                                .execute((_, context) -> plan.run(name, job, context.getExecution().executionTime)))
                        .toList())
                .build();
        closers.push(scheduler::stop);
        scheduler.start();
    }

    private HikariDataSource pool() {
        HikariDataSource pool = Pool.of(url, name);
        closers.push(pool::close);
        return pool;
    }

    /** Does what a browser with an open page does each second. */
    void viewPage() {
        page.ifPresent(open -> open.state(Optional.empty(), Optional.empty()).join());
    }

    /** The round trips on the busiest connection, from {@code tick} until this node has begun its last run for it. */
    long roundTripsInARow(Instant tick) {
        Instant last = plan.runsOfBursts().stream()
                .filter(run -> run.node().equals(name) && run.tick().equals(tick))
                .map(CostPlan.Run::began)
                .max(Instant::compareTo)
                .orElse(tick);
        return replies.stream()
                .filter(reply -> reply.at.isAfter(tick) && reply.at.isBefore(last))
                .collect(groupingBy(Reply::connection, counting()))
                .values()
                .stream()
                .reduce(0L, Math::max);
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
