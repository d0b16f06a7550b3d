package dev.highlander.cli.agent;

import dev.highlander.Highlander;
import dev.highlander.Reason;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.TermStart;
import dev.highlander.Transition;
import dev.highlander.cli.guard.GuardedCommand;
import dev.highlander.cli.jobfile.JobDefinition;
import dev.highlander.cli.jobfile.JobDefinition.Timing;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.run.ChangeHook;
import dev.highlander.cli.run.Launch;
import dev.highlander.internal.job.CommandRun;
import dev.highlander.internal.job.record.FailedRuns;
import dev.highlander.internal.job.record.Notice;
import dev.highlander.internal.job.record.Suspicion;
import dev.highlander.internal.placement.Mobility;
import dev.highlander.internal.singleton.hints.AgentJobRecipe;
import dev.highlander.internal.singleton.hints.SameMachineGroup;
import dev.highlander.internal.verdict.Listing;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.CommandFailedException;
import dev.highlander.supervisor.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One version of one job, from the claim of its key to the end of its singleton. */
final class AgentJob implements ScheduledCommand.Listener {
    private static final long OUTPUT_NANOS = 1_000_000_000L;
    private static final long NOTICE_SECONDS = 3;
    /** A standby notices a free key within this time. */
    private static final Duration ASIDE = Duration.ofSeconds(2);

    private static final Set<Reason> FAILURES = Set.of(Reason.FAILED, Reason.START_FAILED, Reason.CRASH_LOOP);

    private final JobDefinition job;
    private final Agent.Parts parts;
    private final Narrator narrator;
    private final JobProcessStarter starter;
    private final Launch launch;
    private final GuardedCommand command;
    private final Optional<ChangeHook> hook;
    private final Optional<Pings> pings;
    private final JobNotices notices;
    private final Runnable whenListedAnew;
    private volatile @Nullable ScheduledCommand scheduled;
    private volatile @Nullable Singleton singleton;
    private volatile Listing.Job listed;

    /** Completes when the latest run has had its notice. In an outage, that may be just after the end of the singleton. */
    private volatile CompletableFuture<Void> lastNotice = CompletableFuture.completedFuture(null);

    /** {@code whenListedAnew} runs after each change of {@link #listed()}. */
    AgentJob(Host.Setup setup, Agent.Parts parts, NoticeSender sender, Runnable whenListedAnew) {
        this.job = setup.job();
        this.whenListedAnew = whenListedAnew;
        this.listed = listed(job, Listing.Kind.READY, "");
        this.parts = parts;
        this.narrator = parts.narrator().about(job.key().toString());
        this.notices = new JobNotices(job, parts.locks().node().name(), sender);
        this.starter = new JobProcessStarter(setup, parts, narrator, this::holds, notices::copied);
        this.launch = job.child().launch(job.program(), job.words(), starter);
        GuardedCommand.Task task = GuardedCommand.Task.of(
                job.key(),
                parts.place(),
                parts.locks(),
                parts.lease(),
                job.child().grace(),
                launch);
        this.command = parts.guards().command(task, job.stopMethod(), narrator::warn);
        this.hook = job.child().hook(launch, narrator);
        this.pings = job.timing()
                .flatMap(Timing::ping)
                .map(monitor -> new Pings(monitor, failure -> {
                    parts.failedPings().incrementAndGet();
                    narrator.warn(failure);
                }));
    }

    JobDefinition definition() {
        return job;
    }

    Listing.Job listed() {
        return listed;
    }

    /** The hash is shortened, so that it is of little use for guessing a variable. */
    static Listing.Job listed(JobDefinition job, Listing.Kind kind, String why) {
        return new Listing.Job(
                job.key(),
                job.hash().substring(0, 8),
                job.timing().map(timing -> timing.schedule().toString()),
                kind,
                why,
                job.sameMachine());
    }

    /** A daemon is listed as failing from its end until it runs here again. */
    private void follow(Transition change) {
        Listing.Kind kind = change.to() == State.CLOSED ? Listing.Kind.ENDED : Listing.Kind.FAILING;
        String end = change.cause().orElse(null) instanceof CommandFailedException failed
                ? "has ended with status " + failed.status()
                : change.cause().isPresent() ? "has failed" : "has ended with status 0";
        Listing.Job next = switch (change.reason()) {
            case COMPLETED, FAILED, START_FAILED, CRASH_LOOP -> listed(job, kind, end);
            case STARTED -> listed(job, Listing.Kind.READY, "");
            default -> listed;
        };
        if (job.timing().isEmpty()
                && FAILURES.contains(change.reason())
                && change.cause().isPresent()) {
            parts.keeper()
                    .failed(
                            job.key(),
                            start -> start.token() == change.token().orElse(0)
                                    && !start.began().isAfter(change.at()));
        }
        if (!next.equals(listed)) {
            listed = next;
            whenListedAnew.run();
        }
    }

    private boolean holds(long token) {
        Singleton own = singleton;
        return own != null
                && own.term()
                        .filter(term -> term.token() == token && term.isHeld())
                        .isPresent();
    }

    /** Claims the key. If the agent {@code hasJustStarted}, a daemon first waits for other agents that start at the same time. */
    Singleton start(Highlander shared, boolean hasJustStarted, Optional<SameMachineGroup> machine) {
        Highlander highlander = job.child()
                .podLabel(parts.environment())
                .apply(shared)
                .backoff(job.child().backoff())
                .preferredNodes(job.preferredNodes().toArray(String[]::new))
                .avoidedNodes(job.avoidedNodes().toArray(String[]::new))
                .listener(this::follow)
                .listener(
                        new JobNarrator(narrator, launch.program(), job.timing().isEmpty()));
        highlander = job.address().map(highlander::address).orElse(highlander);
        highlander = job.outlast().map(highlander::outlast).orElse(highlander);
        ChildSpec spec =
                job.timing().isPresent() ? scheduled(highlander, job.timing().get()) : daemon(highlander);
        Mobility mobility = job.timing().isPresent() ? Mobility.BUSY : hasJustStarted ? Mobility.OPENS : Mobility.STAYS;
        Singleton started = highlander.start(
                job.key(),
                AgentJobRecipe.wrap(
                        spec, parts.file(), parts.limited(machine.isPresent() ? Mobility.STAYS : mobility), machine));
        singleton = started;
        return started;
    }

    private ChildSpec daemon(Highlander highlander) {
        TermStart ready = job.child().untilReady(command, launch);
        hook.ifPresent(one -> one.begin(job.key(), parts.locks()));
        TermStart start = hook.map(one -> one.around(ready)).orElse(ready);
        return job.child().spec(highlander, job.key(), start);
    }

    /** The grace has no limit, so that a drain or a reload lets a run finish. */
    private ChildSpec scheduled(Highlander highlander, Timing timing) {
        ScheduledCommand task = new ScheduledCommand(job, command, launch, parts.lease(), narrator, this);
        scheduled = task;
        JobSpec spec = JobSpec.of(job.key().toString(), timing.schedule(), task)
                .retries(timing.retries(), timing.retryPause())
                .overlap(timing.overlap())
                .errorHandler((_, _) -> {}); // the task has told the user
        spec = timing.timeLimit().map(spec::timeLimit).orElse(spec);
        spec = timing.catchUp().map(spec::catchUp).orElse(spec);
        return highlander
                .jobs(spec.name(), timing.startedByAnybody() ? spec.startedByAnybody() : spec)
                .shutdown(Shutdown.forEver());
    }

    @Override
    public void begins() {
        lastNotice = new CompletableFuture<>();
        pings.ifPresent(Pings::started);
    }

    /** A retry is left to another machine if one stands by, because the failure may be this machine's. */
    @Override
    public void ended(Run run, boolean succeeded) {
        var _ = starter.flush();
        notices.ended(run);
        Timing timing = job.timing().orElseThrow();
        boolean hasTries =
                !succeeded && !run.isByHand() && !((CommandRun) run).isStopped() && run.attempt() <= timing.retries();

        Singleton own = singleton;
        if (own != null && hasTries && job.sameMachine().isEmpty() && !job.keepsBackground()) {
            own.stepDown(ASIDE);
        }
    }

    @Override
    public void noticed(Notice notice) {
        notices.give(notice, starter);
        RunRecord run = notice.entry();
        Instant began = run.began().orElse(null);
        if (began == null) {
            return;
        }
        if (notice.isNew() && FailedRuns.hasFailedOrWasStopped(run)) {
            parts.keeper()
                    .failed(
                            job.key(),
                            start -> start.token() == run.token()
                                    && !start.began().isBefore(began));
        }
        if (notice.isGivenUp() || run.outcome() == RunRecord.Outcome.SUCCEEDED) {
            pings.ifPresent(monitor -> monitor.ended(!notice.isGivenUp()));
        }
        lastNotice.complete(null);
    }

    @Override
    public void suspected(Suspicion suspicion) {
        notices.give(suspicion, starter);
    }

    /** The job has come from another machine, with the term {@code token} of its shared key. */
    void movedFrom(String machine, long token) {
        notices.moved(machine, token, starter);
    }

    /** Limits a scheduled run, which the end of the singleton would wait for. */
    void agentEnds(CompletableFuture<Void> hurry) {
        Optional.ofNullable(scheduled).ifPresent(task -> task.agentEnds(hurry));
    }

    void hurry() {
        Optional.ofNullable(scheduled).ifPresent(ScheduledCommand::hurry);
    }

    /** Call this after the end of the singleton. Blocks for the last script, and completes after the last ping and output. */
    CompletableFuture<?> finish() {
        launch.drain(OUTPUT_NANOS);
        lastNotice.completeOnTimeout(null, NOTICE_SECONDS, TimeUnit.SECONDS).join();
        parts.keeper().closed(job.key());
        hook.ifPresent(ChangeHook::close);
        return CompletableFuture.allOf(
                starter.flush(), pings.map(Pings::sent).orElse(CompletableFuture.completedFuture(null)));
    }
}
