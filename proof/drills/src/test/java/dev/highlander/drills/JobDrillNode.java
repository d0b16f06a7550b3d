package dev.highlander.drills;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.drills.DrilledJob.Habit;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Run;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.postgres.PostgresLocks;
import java.io.FileOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** An instance of {@link JobDrill}. It runs all jobs, and writes the lines that {@link JobStory} reads. */
final class JobDrillNode {
    private static final long STEP = 50;

    private final FileOutputStream log;

    enum Service {
        LEDGER,
        JOB_RECORDS,
        POSTGRES,
        MARIADB,
        MONGODB;

        boolean stores() {
            return this != POSTGRES;
        }

        Locks open(String url, String name, Lease lease) {
            if (this == MONGODB) {
                return UrlNode.service(url).open(Node.named(name), lease);
            }
            if (this == MARIADB) {
                return JdbcLocks.builder()
                        .url(url)
                        .node(Node.named(name))
                        .lease(lease)
                        .connect();
            }
            PostgresLocks.Builder builder =
                    PostgresLocks.builder().url(url).node(Node.named(name)).lease(lease);
            return (this == LEDGER ? builder.ledger() : this == JOB_RECORDS ? builder : builder.jobRecords(false))
                    .connect();
        }
    }

    private JobDrillNode(FileOutputStream log) {
        this.log = log;
    }

    /** Takes the service, its URL, the node's name, the lease in milliseconds, and the log. */
    public static void main(String[] args) throws Exception {
        Orders.obey(order -> {});
        Lease lease = Lease.of(Duration.ofMillis(Long.parseLong(args[3])));
        new JobDrillNode(new FileOutputStream(args[4], true))
                .run(Service.valueOf(args[0]).open(args[1], args[2], lease), lease);
    }

    private void run(Locks locks, Lease lease) throws IOException, InterruptedException {
        // By default, a fault during a run would block its key, and so the drill, for four minutes.
        Highlander highlander =
                Highlander.with(locks).whenStuck(WhenStuck.REPORT).outlast(lease.length());
        Map<String, Singleton> singletons = new TreeMap<>();
        for (String key : DrilledJob.keys()) {
            JobSpec[] jobs = DrilledJob.ALL.stream()
                    .filter(job -> job.key().equals(key))
                    .map(job -> job.spec(run -> work(job, run)))
                    .toArray(JobSpec[]::new);
            singletons.put(
                    key, highlander.start(highlander.jobs(key, jobs[0], Arrays.copyOfRange(jobs, 1, jobs.length))));
        }
        String before = "";
        while (true) {
            StringBuilder state =
                    new StringBuilder("STATE " + (locks.condition().phase() == Condition.Phase.READY));
            singletons.forEach((key, singleton) -> state.append(singleton.isRunning() ? " " + key : ""));
            if (!before.contentEquals(state)) {
                before = state.toString();
                write(JobStory.now(), before);
            }
            for (String key : singletons.keySet()) {
                Optional<Term> term = singletons.get(key).term();
                long at = JobStory.now(); // before the check, because a freeze may come between it and the line
                if (term.isPresent() && term.get().isHeld()) {
                    write(at, "HELD " + key + " " + term.get().token());
                }
            }
            pause(STEP);
        }
    }

    /** Like the tasks of the other drills, this one reads the time and then checks its term, before each step. */
    private void work(DrilledJob job, Run run) throws IOException, InterruptedException {
        long tick = run.tick().toEpochMilli();
        String which = " " + job.name() + " " + tick + " " + run.attempt() + " "
                + run.term().token();
        long begin = JobStory.now();
        write(begin, "BEGIN" + which);
        String end = "CUT";
        try {
            long at = begin;
            do {
                run.term().ensureHeld();
                write(at, "STEP" + which);
                step(job);
                at = JobStory.now();
            } while (at < begin + MachineClock.millis(job.length(tick, run.attempt())));
            end = job.habit() == Habit.FAILS && job.misbehaves(tick, run.attempt()) ? "THREW" : "DONE";
        } finally {
            write(JobStory.now(), end + which);
        }
        if (end.equals("THREW")) {
            throw new IOException("This run fails on purpose.");
        }
    }

    private static void step(DrilledJob job) throws InterruptedException {
        try {
            pause(STEP);
        } catch (InterruptedException e) {
            if (job.habit() != Habit.HANGS) {
                throw e;
            }
        }
    }

    private static void pause(long millis) throws InterruptedException {
        MachineClock.until(MachineClock.nanos() + MachineClock.millis(millis));
    }

    private void write(long at, String words) throws IOException {
        log.write((at + " " + words + "\n").getBytes(US_ASCII));
    }
}
