package dev.highlander.cli.run;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.log.Narrator;
import dev.highlander.internal.job.record.CommandRuns;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.OncePer;
import dev.highlander.internal.job.record.OncePer.Success;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.postgres.PostgresRuns;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the earlier runs of a command for {@code --once-per}, from the job's record and from the ledger.
 *
 * @param tick when this process was started
 * @param timeout how long to try if the runs can't be read
 */
record EarlierRuns(
        JobRecords store,
        @Nullable PostgresRuns ledger,
        Duration window,
        Instant tick,
        Duration timeout,
        String program,
        Narrator narrator) {
    private static final long PAUSE_MILLIS = 500;

    /**
     * Says why the command need not run; empty if it has to.
     *
     * @throws FailedException if that stays unknown. Nothing may start without an answer
     */
    Optional<String> done(Key key) throws InterruptedException {
        long startNanos = System.nanoTime();
        for (boolean first = true; ; first = false) {
            try {
                return success(key).map(this::needless);
            } catch (LocksUnavailableException e) {
                String why = ", since earlier runs are not known: " + e.getMessage();
                if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) >= 0) {
                    throw new FailedException(ExitStatus.UNAVAILABLE, program + " does not run" + why);
                }
                if (first) {
                    narrator.warn("waiting with " + program + why);
                }
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    private String needless(Success success) {
        return program + " does not run, since " + described(success.began(), success.node())
                + " has succeeded, and --once-per is " + DurationText.of(window);
    }

    /** Like {@link #done}, for a node that stands by. An agent never releases the key, so only its record shows its success. */
    Optional<String> doneByScheduler(Key key) {
        try {
            JobRecord record = new CommandRuns(store, key, Optional.of(window), _ -> {}).read();
            return new OncePer(window, tick)
                    .doneBy(record, Optional.empty(), Instant.now())
                    .filter(_ -> CommandRuns.isScheduled(record))
                    .map(this::needless);
        } catch (LocksUnavailableException _) {
            return Optional.empty(); // the holder of the key reports this
        }
    }

    private Optional<Success> success(Key key) {
        Problem absence = store.absence().orElse(null);
        if (absence != null && ledger == null) {
            throw new FailedException(
                    ExitStatus.REFUSED,
                    program + " does not run, since --once-per needs the records of jobs. " + absence);
        }
        JobRecord record = absence == null
                ? new CommandRuns(store, key, Optional.of(window), narrator::warn).read()
                : JobRecord.blank(key, key.toString());
        Optional<Success> success = new OncePer(window, tick).doneBy(record, inLedger(key), Instant.now());
        if (absence != null) {
            narrator.warn("--once-per uses only the ledger (the table of --ledger) to find earlier runs. " + absence);
        }
        if (success.isEmpty()) {
            OncePer.inTheFuture(record, Instant.now())
                    .ifPresent(run -> tellFuture(run.began(), run.node(), "machines"));
            if (ledger != null) {
                ledger.successInTheFuture(key).ifPresent(run -> tellFuture(run.began(), run.node(), "database"));
            }
        }
        return success;
    }

    private Optional<Success> inLedger(Key key) {
        if (ledger == null) {
            return Optional.empty();
        }
        PostgresRuns.Look look = ledger.lastSuccess(key, window.plus(Duration.between(tick, Instant.now())));
        Duration ahead = Duration.between(look.now(), Instant.now());
        return look.success().map(run -> {
            Instant began = run.began().plus(ahead);
            return new Success(run.token(), run.node(), began, began);
        });
    }

    private void tellFuture(Instant began, String node, String owner) {
        narrator.warn("the success of " + described(began, node) + " lies in the future, so it does not count."
                + " Check the time of the " + owner + ".");
    }

    private static String described(Instant began, String node) {
        return "a run that began at " + began.truncatedTo(ChronoUnit.SECONDS) + " on " + node;
    }
}
