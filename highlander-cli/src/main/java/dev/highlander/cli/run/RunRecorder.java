package dev.highlander.cli.run;

import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.cli.log.Narrator;
import dev.highlander.postgres.PostgresRuns;
import dev.highlander.postgres.PostgresRuns.Look;
import dev.highlander.postgres.PostgresRuns.Run;
import dev.highlander.postgres.UnavailableException;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Exit.Kind;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.DurationText;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records in the database how the runs of a command end, and skips a run that {@code --once-per} makes unnecessary. With that
 * option the key is kept until a success is written, because the next holder would otherwise run the command again.
 */
public final class RunRecorder {
    /** An earlier run has succeeded, so there is nothing to do. */
    static final class AlreadyDoneException extends Exception {
        private static final long serialVersionUID = 1;

        AlreadyDoneException(String message) {
            super(message, null, false, false);
        }
    }

    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_MILLIS = 500;

    private final PostgresRuns runs;
    private final @Nullable Duration oncePer;
    private final String program;
    private final Narrator narrator;
    /** Completes when the latest record is written or given up. */
    private volatile CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

    /** @param oncePer the period in which one successful run is enough; null to never skip a run */
    RunRecorder(PostgresRuns runs, @Nullable Duration oncePer, String program, Narrator narrator) {
        this.runs = runs;
        this.oncePer = oncePer;
        this.program = program;
        this.narrator = narrator;
    }

    /** Wraps {@code start} so that the child's end is recorded. */
    public TermStart around(TermStart start) {
        return term -> {
            Instant began = oncePer == null ? null : beginUnlessDone(term, oncePer);
            return new FollowedChild(start.start(term), new Recorded(term, began));
        };
    }

    /**
     * Returns the server's time if no run has succeeded within {@code window}. Nothing may start without an answer, so
     * this retries until the start is cancelled.
     */
    private Instant beginUnlessDone(Term term, Duration window)
            throws AlreadyDoneException, ExecutionException, InterruptedException {
        var unused = written.get(); // wait for this node's own success, if the key was lost before it was written
        boolean told = false;
        while (true) {
            try {
                Look look = runs.lastSuccess(term.key(), window);
                Optional<Run> success = look.success();
                if (success.isEmpty()) {
                    return look.now();
                }
                throw new AlreadyDoneException(program + " does not run, since a run that began at "
                        + success.get().began().truncatedTo(ChronoUnit.SECONDS) + " on "
                        + success.get().node() + " has succeeded, and --once-per is " + DurationText.of(window));
            } catch (UnavailableException e) {
                if (!told) {
                    narrator.say("waiting with " + program + ", since earlier runs are not known: " + e.getMessage());
                    told = true;
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }

    /** Waits briefly for the last record. */
    void close() {
        var unused = written.completeOnTimeout(null, 5, TimeUnit.SECONDS).join();
    }

    private final class Recorded implements FollowedChild.Follower {
        private final Term term;
        private final @Nullable Instant began;
        private final long startedNanos = System.nanoTime();

        Recorded(Term term, @Nullable Instant began) {
            this.term = term;
            this.began = began;
        }

        @Override
        public CompletionStage<?> ended(Exit exit, Optional<StopReason> asked) {
            Duration took = Duration.ofNanos(System.nanoTime() - startedNanos);
            boolean succeeded = exit.kind() == Kind.COMPLETED && asked.isEmpty();
            boolean decides = began != null && succeeded; // whether the next holder runs the command
            CompletableFuture<Void> writing = new CompletableFuture<>();
            Time.system().fork("highlander-record", () -> {
                try {
                    write(exit, took, succeeded, decides);
                } finally {
                    writing.complete(null);
                }
            });
            written = writing;
            return decides ? writing : CompletableFuture.completedFuture(null);
        }

        private void write(Exit exit, Duration took, boolean succeeded, boolean decides) {
            long endNanos = System.nanoTime() + PATIENCE_NANOS;
            while (true) {
                try {
                    runs.add(term.key(), term.token(), term.node(), began, took, exit.status(), succeeded);
                    return;
                } catch (UnavailableException e) {
                    String what = "the end of " + program + " is not remembered";
                    if (!decides) {
                        LOG.log(Level.INFO, what, e);
                        return;
                    }
                    if (System.nanoTime() - endNanos > 0) {
                        narrator.say(what + ", so another node may run it again: " + e.getMessage());
                        return;
                    }
                }
                try {
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                } catch (InterruptedException e) {
                    throw new IllegalStateException("Nobody interrupts this thread.", e);
                }
            }
        }
    }
}
