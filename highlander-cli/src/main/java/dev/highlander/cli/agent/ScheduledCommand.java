package dev.highlander.cli.agent;

import dev.highlander.Term;
import dev.highlander.cli.guard.GuardedCommand;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.jobfile.JobDefinition;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.run.Launch;
import dev.highlander.internal.job.CommandRun;
import dev.highlander.internal.job.CutShortException;
import dev.highlander.internal.job.record.Notice;
import dev.highlander.internal.job.record.Suspicion;
import dev.highlander.internal.supervisor.WorkKind;
import dev.highlander.job.JobTask;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Lease;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.CommandFailedException;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Exit.Kind;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.DurationText;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The task of a scheduled job: runs its command once. It returns when all of the command's processes have ended, or with
 * {@code background: keep} when it has handed the remaining ones to core.
 */
final class ScheduledCommand implements JobTask, Notice.Listener {
    private static final long OUTPUT_NANOS = 1_000_000_000L;
    /** Background work may keep the output open, so there is no end to wait for. */
    private static final long OPEN_OUTPUT_NANOS = 100_000_000L;

    /** The units allow a stop 90 s, of which the records, the release and the notices may need 20. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(70);

    private final JobDefinition job;
    private final GuardedCommand command;
    private final Launch launch;
    private final Lease lease;
    private final Narrator narrator;
    private final Listener listener;
    /** Wakes the thread of the present run. Each run has its own, so that no callbacks pile up. */
    private volatile CompletableFuture<Void> wake = CompletableFuture.completedFuture(null);

    private volatile boolean agentEnds;
    private volatile boolean isHurried;

    /** Hears of each run on its thread, and gets the notices of its job. */
    interface Listener extends Notice.Listener {
        void begins();

        void ended(Run run, boolean succeeded);
    }

    ScheduledCommand(
            JobDefinition job,
            GuardedCommand command,
            Launch launch,
            Lease lease,
            Narrator narrator,
            Listener listener) {
        this.job = job;
        this.command = command;
        this.launch = launch;
        this.lease = lease;
        this.narrator = narrator;
        this.listener = listener;
    }

    /** Stops the present run and any later one, after {@link #timeToFinish} or when {@code hurry} completes. */
    void agentEnds(CompletableFuture<Void> hurry) {
        Duration time = timeToFinish(job.child().grace(), job.keepsBackground());
        if (!wake.isDone() && !hurry.isDone() && !time.isZero()) {
            narrator.warn("the run has " + DurationText.of(time) + " to finish. A second signal stops it now.");
        }
        var _ = hurry.copy()
                .completeOnTimeout(null, time.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(() -> {
                    agentEnds = true;
                    wake.complete(null);
                });
    }

    /** The background work of earlier runs is stopped after the last run, and so takes a second grace. */
    static Duration timeToFinish(Duration grace, boolean keepsBackground) {
        Duration left = STOP_LIMIT.minus(grace.multipliedBy(keepsBackground ? 2 : 1));
        return left.isNegative()
                ? Duration.ZERO
                : Collections.min(List.of(left, Duration.ofNanos(WorkKind.JOB.grace.nanos())));
    }

    /** Stops the present run, for a drain that must not wait. */
    void hurry() {
        isHurried = true;
        wake.complete(null);
    }

    @Override
    public void run(Run run) throws Exception {
        boolean succeeded = false;
        listener.begins();
        try {
            once(run);
            succeeded = true;
        } finally {
            wake.complete(null);
            listener.ended(run, succeeded);
        }
    }

    @Override
    public void noticed(Notice notice) {
        listener.noticed(notice);
    }

    @Override
    public void suspected(Suspicion suspicion) {
        listener.suspected(suspicion);
    }

    private void once(Run run) throws Exception {
        CompletableFuture<Void> woken = new CompletableFuture<>();
        isHurried = false;
        wake = woken;
        command.whenUnguarded(() -> woken.complete(null));
        long beganNanos = System.nanoTime();
        CompletableFuture<Exit> detached = new CompletableFuture<>();
        Child child = start(run, job.keepsBackground() ? detached::complete : null);
        CompletableFuture<Exit> ended = child.ended().toCompletableFuture();
        var _ = CompletableFuture.anyOf(ended, detached).whenComplete((_, _) -> woken.complete(null));
        try {
            if (!agentEnds) {
                woken.get();
            }
        } catch (InterruptedException _) {
            // Core asks for the stop, and records its reason: the time limit, or a lost key.
        }
        Exit exit = detached.getNow(null);
        if (exit != null) {
            ((CommandRun) run).leaveInBackground(child);
            launch.drain(OPEN_OUTPUT_NANOS);
        } else {
            if (!ended.isDone()) {
                stop(child, ended, ((CommandRun) run).wholeTerm());
            }
            exit = ended.join();
            if (command.hasKilledBackground()) {
                ((CommandRun) run).noteKilledBackground();
            }
            launch.drain(OUTPUT_NANOS);
        }
        Duration took = Duration.ofNanos(System.nanoTime() - beganNanos).truncatedTo(ChronoUnit.MILLIS);
        int status = exit.status().orElse(ExitStatus.INTERNAL);
        String after = " after " + DurationText.of(took);
        if (exit.kind() == Kind.COMPLETED) {
            narrator.info("the run has succeeded" + after);
        } else if (exit.kind() == Kind.STOPPED) {
            narrator.warn("the run was stopped" + after);
            throw new CutShortException(
                    Outcome.LOST,
                    agentEnds
                            ? "its agent was stopped"
                            : isHurried
                                    ? "its node was drained with --now"
                                    : "its guard process was killed, or has killed the run");
        } else {
            narrator.log("ERROR", "the run has failed with status " + status + after, Map.of());
            throw new CommandFailedException(launch.program(), status);
        }
    }

    private Child start(Run run, @Nullable Consumer<Exit> whenDetached) throws IOException, InterruptedException {
        String tick = run.tick().truncatedTo(ChronoUnit.SECONDS).toString();
        narrator.info("running " + launch.program() + (run.isByHand() ? " by hand" : " for " + tick)
                + (run.attempt() > 1 ? ", try " + run.attempt() : ""));
        try {
            return command.start(
                    ((CommandRun) run).wholeTerm(),
                    Map.of("HIGHLANDER_TICK", tick, "HIGHLANDER_ATTEMPT", Integer.toString(run.attempt())),
                    whenDetached);
        } catch (IOException e) {
            narrator.log("ERROR", launch.program() + " could not be started: " + e.getMessage(), Map.of());
            throw e;
        }
    }

    /** Sends TERM, and KILL after the grace or at the next interrupt. */
    private void stop(Child child, CompletableFuture<Exit> ended, Term term) throws ExecutionException {
        StopReason why = term.isHeld() ? StopReason.SHUTDOWN : StopReason.LOST;
        long graceNanos = job.child().grace().toNanos();
        child.stop(why, Long.MAX_VALUE);
        try {
            ended.get(
                    why == StopReason.LOST ? Math.min(graceNanos, lease.nanos() * 3 / 10) : graceNanos,
                    TimeUnit.NANOSECONDS);
        } catch (InterruptedException | TimeoutException _) {
            child.kill(term.isHeld() ? why : StopReason.LOST);
        }
    }
}
