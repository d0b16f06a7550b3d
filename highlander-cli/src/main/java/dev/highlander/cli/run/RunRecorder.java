package dev.highlander.cli.run;

import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.run.TimedChild.TimedOutException;
import dev.highlander.internal.job.record.BackgroundWork;
import dev.highlander.internal.job.record.CommandRuns;
import dev.highlander.internal.singleton.Endings;
import dev.highlander.internal.singleton.HeldTerm;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.postgres.PostgresRuns;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Exit.Kind;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Time;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the runs of a command: in the job's record if the command has an option of jobs, and in {@code highlander_runs} if there
 * is a ledger. A daemon causes no I/O here before its command has ended.
 */
public final class RunRecorder {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS = 500;
    private static final long STANDBY_LOOK_NANOS = 3_000_000_000L;
    /** The code of a lock service that stores no records because nobody has asked for them. */
    private static final String NOT_ASKED_FOR = "JOBS_NOT_STORED";

    private final Locks locks;
    private final @Nullable PostgresRuns ledger;
    private final JobOptions job;
    private final @Nullable EarlierRuns earlier;
    private final String program;
    private final Narrator narrator;
    /** Completes when the latest end is written or given up. */
    private volatile CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

    /** @param earlier decides for {@code --once-per}; null without that option */
    RunRecorder(
            Locks locks,
            @Nullable PostgresRuns ledger,
            JobOptions job,
            @Nullable EarlierRuns earlier,
            String program,
            Narrator narrator) {
        this.locks = locks;
        this.ledger = ledger;
        this.job = job;
        this.earlier = earlier;
        this.program = program;
        this.narrator = narrator;
    }

    /** Wraps {@code start} so that the run is recorded, or is skipped for {@code --once-per}. */
    public TermStart around(TermStart start, BooleanSupplier hasKilledBackground) {
        return term -> {
            if (!job.isGiven()) {
                return new FollowedChild(start.start(term), new Recorded(term, hasKilledBackground));
            }
            var _ = written.get(); // wait for this node's own success, if the key was lost before it was written
            Optional<String> done = earlier == null ? Optional.empty() : earlier.done(term.key());
            if (done.isPresent()) {
                write(Duration.ZERO, () -> runs(term).ifPresent(runs -> runs.skip(term, job.tick())));
                HeldTerm.nameEnding(term, Endings.SKIPPED);
                return new SkippedChild(done.get());
            }
            Recorded recorded = new Recorded(term, hasKilledBackground);
            write(Duration.ZERO, recorded::begin);
            term.ensureHeld(); // the records may have taken long
            try {
                return new FollowedChild(start.start(term), recorded);
            } catch (IOException e) {
                write(Duration.ZERO, () -> recorded.end(Outcome.FAILED, "could not be started"));
                throw e;
            }
        };
    }

    /** Completes with the reason if a scheduled job has done the work while {@code run} stands by. */
    CompletableFuture<String> doneElsewhere(Singleton run) {
        CompletableFuture<String> done = new CompletableFuture<>();
        EarlierRuns runs = earlier;
        if (runs != null) {
            Time.system().fork("highlander-once-per", () -> {
                while (!done.isDone()) {
                    LockSupport.parkNanos(STANDBY_LOOK_NANOS);
                    if (run.state() == State.STANDBY && locks.condition().isReached()) {
                        runs.doneByScheduler(run.key()).ifPresent(done::complete);
                    }
                }
            });
        }
        return done;
    }

    private Optional<CommandRuns> runs(Term term) {
        JobRecords store = locks.jobRecords();
        return store.absence().isPresent()
                ? Optional.empty()
                : Optional.of(new CommandRuns(store, term.key(), job.oncePer(), narrator::warn));
    }

    /** Tries {@code writing} at least once, and again for as long as {@code timeout}. A failure is reported, and stops nothing. */
    private void write(Duration timeout, Runnable writing) throws InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                writing.run();
                return;
            } catch (LocksUnavailableException e) {
                if (!job.isGiven()) {
                    LOG.log(Level.INFO, "the end of " + program + " is not recorded", e);
                    return;
                }
                if (System.nanoTime() - endNanos >= 0) {
                    narrator.warn("the record of " + program + " can't be written"
                            + (timeout.isZero() || earlier == null ? "" : ", so another node may run it again") + ": "
                            + e.getMessage());
                    return;
                }
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    /** Waits briefly for the last record. */
    void close() {
        var _ = written.completeOnTimeout(null, 5, TimeUnit.SECONDS).join();
    }

    private final class Recorded implements FollowedChild.Follower {
        private final Term term;
        private final BooleanSupplier hasKilledBackground;
        private final Instant tick = job.tick();
        private final Instant began = Instant.now();
        private final long startedNanos = System.nanoTime();

        Recorded(Term term, BooleanSupplier hasKilledBackground) {
            this.term = term;
            this.hasKilledBackground = hasKilledBackground;
        }

        void begin() {
            if (earlier == null) { // --once-per has reported this already
                locks.jobRecords()
                        .absence()
                        .filter(why -> !why.code().equals(NOT_ASKED_FOR))
                        .ifPresent(why -> narrator.warn("the run of " + program + " is not recorded. " + why));
            }
            runs(term).ifPresent(runs -> runs.begin(term, tick, began, Optional.of(job.timeLimit())));
        }

        /** A job keeps its key until its outcome is written. The next holder would count the run as lost, and run it again. */
        @Override
        public CompletionStage<?> ended(Exit exit, Optional<StopReason> asked) {
            Outcome outcome = outcome(exit, asked.isPresent());
            if (outcome == Outcome.TIMED_OUT) {
                HeldTerm.nameEnding(term, Endings.TIMED_OUT);
            }
            CompletableFuture<Void> writing = new CompletableFuture<>();
            written = writing;
            Time.system().fork("highlander-record", () -> {
                try {
                    record(exit, outcome);
                } catch (InterruptedException e) {
                    throw new IllegalStateException("This thread was interrupted unexpectedly.", e);
                } finally {
                    writing.complete(null);
                }
            });
            return job.isGiven() && asked.isEmpty() ? writing : CompletableFuture.completedFuture(null);
        }

        private static Outcome outcome(Exit exit, boolean asked) {
            if (exit.cause().orElse(null) instanceof TimedOutException) {
                return Outcome.TIMED_OUT;
            }
            if (asked || exit.kind() == Kind.STOPPED) {
                return Outcome.LOST;
            }
            return exit.kind() == Kind.COMPLETED ? Outcome.SUCCEEDED : Outcome.FAILED;
        }

        /** The job's record comes first, because it tells readers of the ledger that a success was a run by hand. */
        private void record(Exit exit, Outcome outcome) throws InterruptedException {
            boolean succeeded = outcome == Outcome.SUCCEEDED;
            // A hold outlasts an outage of less than a lease, so the outcome has to outlast it too.
            Duration outage = locks.guarantee()
                    .lease()
                    .filter(_ -> term.isHeld())
                    .map(Lease::length)
                    .orElse(Duration.ZERO);
            Duration timeout = succeeded && earlier != null ? Collections.max(List.of(TIMEOUT, outage)) : outage;
            if (job.isGiven() || succeeded) {
                String status = !succeeded && exit.status().isPresent()
                        ? "exit status " + exit.status().getAsInt()
                        : "";
                String detail = hasKilledBackground.getAsBoolean() ? BackgroundWork.KILLED.notedIn(status) : status;
                write(timeout, () -> end(outcome, detail));
            }
            PostgresRuns table = ledger;
            if (table != null) {
                write(
                        timeout,
                        () -> table.add(term.key(), term.token(), term.node(), null, took(), exit.status(), succeeded));
            }
        }

        void end(Outcome outcome, String detail) {
            runs(term)
                    .filter(runs -> job.isGiven() || runs.hasOncePer())
                    .ifPresent(runs -> runs.end(term, tick, began, outcome, detail, began.plus(took())));
        }

        private Duration took() {
            return Duration.ofNanos(System.nanoTime() - startedNanos);
        }
    }
}
