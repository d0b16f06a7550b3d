package dev.highlander.bench;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.task.helper.PlainScheduleAndData;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.Schedules;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.drills.DrillException;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToDoubleFunction;

/** Measures what one job for each row costs if all rows are due together, with empty runs on four threads, beside db-scheduler. */
final class Lists {
    private static final int THREADS = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private enum Case {
        FEW("**Highlander**", 300),
        MANY("**Highlander**", 3000),
        FETCH("db-scheduler", 3000),
        LOCK_AND_FETCH("db-scheduler with lock-and-fetch", 3000);

        final String title;
        final int rows;

        Case(String title, int rows) {
            this.title = title;
            this.rows = rows;
        }
    }

    private record Figures(double seconds, double transactions, double cpuSeconds, double megabytes) {}

    private final Case of;
    private final CountDownLatch runs;
    private double seconds;
    private double cpuSeconds;
    private double megabytes;

    private Lists(Case of) {
        this.of = of;
        this.runs = new CountDownLatch(of.rows);
    }

    /** The cases take turns, so that they see the same conditions. The first round warms up, and does not count. */
    static void run(int rounds) throws InterruptedException {
        Map<Case, List<Figures>> all = new EnumMap<>(Case.class);
        try (PostgresServer server = PostgresServer.start(18)) {
            for (int round = 0; round <= rounds; round++) {
                for (Case each : Case.values()) {
                    Figures figures = new Lists(each).measure(server);
                    System.err.println("highlander bench: " + each + " " + figures + ", load "
                            + ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
                    if (round > 0) {
                        all.computeIfAbsent(each, _ -> new ArrayList<>()).add(figures);
                    }
                }
            }
        } catch (SQLException | TimeoutException e) {
            throw new DrillException("The lists were not measured.", e);
        }
        System.out.println(
                "| | rows | last run ends after | transactions | processor time | heap |\n|---|--:|--:|--:|--:|--:|");
        all.forEach((each, figures) -> System.out.printf(
                Locale.ROOT,
                "| %s | %d | %.1f s | %.0f | %.1f s | %.1f MB |%n",
                each.title,
                each.rows,
                median(figures, Figures::seconds),
                median(figures, Figures::transactions),
                median(figures, Figures::cpuSeconds),
                median(figures, Figures::megabytes)));
    }

    private static double median(List<Figures> rounds, ToDoubleFunction<Figures> figure) {
        return rounds.stream().mapToDouble(figure).sorted().toArray()[(rounds.size() - 1) / 2];
    }

    private Figures measure(PostgresServer server) throws InterruptedException, SQLException, TimeoutException {
        String database = server.newDatabase();
        if (of == Case.FEW || of == Case.MANY) {
            highlander(server.url(database));
        } else {
            dbScheduler(server.url(database));
        }
        return new Figures(seconds, transactionsIn(server, database), cpuSeconds, megabytes);
    }

    private void highlander(String url) throws InterruptedException, TimeoutException {
        CompletableFuture<Schedule> daily = new CompletableFuture<>();
        try (Highlander highlander = Highlander.connect(url)) {
            var reader = highlander.schedule(JobSpec.listing("reports", Duration.ofHours(1), jobs -> {
                for (int row = 0; daily.isDone() && row < of.rows; row++) {
                    jobs.add("t" + row, daily::join, _ -> runs.countDown());
                }
            }));
            boolean _ = reader.awaitRunning(TIMEOUT);
            Start start = new Start();
            daily.complete(Schedule.calendar(
                    "daily",
                    after -> Optional.of(
                            after.isBefore(start.tick) ? start.tick : start.tick.plus(Duration.ofDays(1)))));
            var _ = highlander.runNow("reports", "reports", TIMEOUT);
            start.awaitRuns();
        }
    }

    /** Its guide recommends such a task for schedules that are known only at run time. The short poll takes chance out of the time. */
    private void dbScheduler(String url) throws InterruptedException, TimeoutException {
        var task = Tasks.recurringWithPersistentSchedule("reports", PlainScheduleAndData.class)
                .execute((_, _) -> runs.countDown());
        try (HikariDataSource pool = Pool.of(url, "db-scheduler")) {
            pool.setMaximumPoolSize(10);
            var _ = TickNode.dbSchedulerIn(pool);
            Pool.create(pool, "create index on scheduled_tasks (execution_time)");
            SchedulerBuilder builder =
                    Scheduler.create(pool, task).threads(THREADS).pollingInterval(Duration.ofMillis(100));
            Scheduler scheduler = (of == Case.FETCH ? builder : builder.pollUsingLockAndFetch(0.5, 3)).build();
            scheduler.start();
            Start start = new Start();
            for (int row = 0; row < of.rows; row++) {
                var daily = new PlainScheduleAndData(Schedules.cron("0 0 3 * * *", ZoneOffset.UTC));
                scheduler.scheduleIfNotExists(task.instance("t" + row, daily), start.tick);
            }
            start.awaitRuns();
            scheduler.stop();
        }
    }

    /** The moment before the rows are added. Their tick leaves enough time for that. */
    private final class Start {
        private final double heap = heapMegabytes();
        private final double cpu = cpuSecondsSoFar();
        final Instant tick = Instant.now().plusMillis(4L * of.rows + 1000);

        void awaitRuns() throws InterruptedException, TimeoutException {
            if (!runs.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new TimeoutException(runs.getCount() + " runs of " + of.title + " are missing.");
            }
            seconds = Duration.between(tick, Instant.now()).toMillis() / 1e3;
            cpuSeconds = cpuSecondsSoFar() - cpu;
            megabytes = heapMegabytes() - heap;
        }
    }

    private static double cpuSecondsSoFar() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    private static double heapMegabytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1e6;
    }

    /** A session reports its counts at its end at the latest, so this waits until the others are gone. */
    private static long transactionsIn(PostgresServer server, String database)
            throws SQLException, InterruptedException, TimeoutException {
        Instant deadline = Instant.now().plusSeconds(30);
        try (Connection connection = server.connect("postgres");
                Statement statement = connection.createStatement()) {
            while (Instant.now().isBefore(deadline)) {
                try (ResultSet rows = statement.executeQuery(
                        "select xact_commit + xact_rollback from pg_stat_database where datname = '" + database
                                + "' and numbackends = 0")) {
                    if (rows.next()) {
                        return rows.getLong(1);
                    }
                }
                Thread.sleep(100);
            }
        }
        throw new TimeoutException("A session of the database " + database + " has not ended.");
    }
}
