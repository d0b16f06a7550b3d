package dev.highlander.internal.singleton;

import dev.highlander.internal.log.LastingLog;
import dev.highlander.internal.singleton.SingletonMachine.Event;
import dev.highlander.internal.supervisor.OutageStop;
import dev.highlander.internal.supervisor.ServiceChild;
import dev.highlander.internal.supervisor.StopFailedException;
import dev.highlander.internal.supervisor.StopHooks;
import dev.highlander.internal.supervisor.StuckChildren;
import dev.highlander.internal.supervisor.TreeScope;
import dev.highlander.internal.supervisor.WorkKind;
import dev.highlander.internal.thread.ThreadDump;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildRun;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Command;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Start;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of a singleton's child. Passes the term to the child's start, and runs the term's stop hooks before stopping
 * the child.
 */
final class ChildUnderTerm implements Start, ChildRun.Listener {
    private static final System.Logger LOG = LastingLog.named("dev.highlander");
    private static final long MAX_HOOK_NANOS = 5_000_000_000L;

    private final ChildSpec spec;
    private final HeldTerm term;
    private final Time time;
    private final Agenda decisions;
    private final Executor executor;
    private final BiConsumer<ChildUnderTerm, Event> events;
    private final TreeScope scope;
    private final boolean awaitsAbortedSessions;
    private final ChildRun run;
    private volatile @Nullable ServiceChild<?> service;
    private volatile @Nullable StopFailedException stopFailure;
    private volatile long killedAt = Long.MAX_VALUE;
    private volatile boolean ended;
    private volatile boolean isOnlyStuckLeft;
    private volatile boolean isInInheritedOutageGrace;

    /** {@code executor} runs {@link #begin}, {@link #stop} and {@link #kill}. */
    ChildUnderTerm(
            ChildSpec spec,
            HeldTerm term,
            Time time,
            Agenda decisions,
            Executor executor,
            BiConsumer<ChildUnderTerm, Event> events,
            TreeScope.Owner owner) {
        this.spec = spec;
        this.term = term;
        this.time = spec.threadsBy(time);
        this.decisions = decisions;
        this.executor = executor;
        this.events = events;
        this.scope = TreeScope.ofSingleton(spec, owner);
        this.awaitsAbortedSessions = term.reserver().hasAbortedSessions();
        this.run = ChildRun.checked(spec.start(this), time, this, term::ensureHeld);
    }

    HeldTerm term() {
        return term;
    }

    Optional<Object> startedService() {
        return run.startedService();
    }

    boolean owns(Thread thread) {
        return run.owns(thread) || term.equals(ThreadTerms.lentTo(thread));
    }

    void begin() {
        run.start();
    }

    @Override
    public Child start() throws Exception {
        return start(time);
    }

    @Override
    public Child start(Time clock) throws Exception {
        if (awaitsAbortedSessions) {
            term.reserver().awaitAbortedSessions(); // a stop interrupts this wait
            term.ensureHeld();
        }
        Child started = scope.start(() -> startByRecipe(clock));
        service = started instanceof ServiceChild<?> child ? child : null;
        return started;
    }

    private Child startByRecipe(Time clock) throws Exception {
        Start start = spec.start();
        if (start instanceof StartWithTerm withTerm) {
            return withTerm.recipe().start(term, clock);
        }
        if (start instanceof Command command) {
            return command.environment("HIGHLANDER_KEY", term.key().toString())
                    .environment("HIGHLANDER_TOKEN", Long.toString(term.token()))
                    .environment("HIGHLANDER_NODE", term.node())
                    .start();
        }
        return start.start(clock);
    }

    @Override
    public boolean isPrompt() {
        return !awaitsAbortedSessions && spec.start().isPrompt();
    }

    /**
     * Runs the stop hooks, then asks the child to end. While the key is held, blocking hooks delay that request by at
     * most a quarter of the grace. After a loss the child needs that time itself, so the request waits only long enough
     * for every hook to start.
     */
    void stop(StopReason why, long killAt) {
        run.callOff();
        List<Consumer<StopReason>> hooks = term.takeHooks(why);
        if (hooks.isEmpty()) {
            run.stop(why, killAt);
            return;
        }
        AtomicBoolean asked = new AtomicBoolean();
        Runnable ask = () -> {
            if (!asked.getAndSet(true)) {
                run.stop(why, killAt);
            }
        };
        long now = time.nanos();
        long longest = term.isHeld() ? MAX_HOOK_NANOS : 2 * StopHooks.TIMEOUT_NANOS;
        decisions.at(now + Math.min((killAt - now) / 4, longest), () -> executor.execute(ask));
        new StopHooks(spec.id(), time, hooks, why, ask).start();
    }

    /**
     * Tells a tree the deadlines of its stop after a lost key, so that each child can use its own outage grace. Call this before that stop
     * or kill.
     */
    void announce(OutageStop stop) {
        isInInheritedOutageGrace = spec.outageGrace().isEmpty();
        scope.announce(stop);
    }

    void expectClose() {
        scope.expectClose();
    }

    void beginShutdown() {
        scope.beginShutdown();
    }

    /** Kills the child. Its hooks still run if it was never asked to end. */
    void kill(StopReason why) {
        // A kill would abort the connections that a component's start has opened.
        if (!isComponent() && !(isOnlyStuckLeft && scope.stuckChildren().areOnlyComponents())) {
            term.kill();
        }
        List<Consumer<StopReason>> hooks = term.takeHooks(why);
        if (!hooks.isEmpty()) {
            new StopHooks(spec.id(), time, hooks, why, () -> {}).start();
        }
        run.kill(why);
        killedAt = time.nanos();
    }

    /** The time at which the kill reached the child; {@link Long#MAX_VALUE} before that, and while the child awaits the abort of a JDBC call. */
    long killedAt() {
        return term.isAbortingCall() ? Long.MAX_VALUE : killedAt;
    }

    /** Whether the child has ended. The machine may get that event later, queued behind the events of many other children. */
    boolean hasEnded() {
        return ended;
    }

    private boolean isComponent() {
        return WorkKind.of(spec, service) == WorkKind.COMPONENT;
    }

    /** Says why the child is stuck and what to do, unless it has simply ignored its kill. */
    Optional<String> whyStuck() {
        return stopFailure()
                .map(Throwable::getMessage)
                .or(this::lackOfCarrier)
                .or(scope.stuckChildren()::whyStuck)
                .or(() -> Optional.of(StuckChildren.describeSlowStop(spec.id()))
                        .filter(_ -> service != null || isComponent()));
    }

    Optional<String> lackOfCarrier() {
        if (!ThreadDump.lacksCarrier(this::owns)) {
            return Optional.empty();
        }
        return Optional.of("The virtual thread of " + spec.id() + " gets no carrier, because others occupy them all."
                + " Raise jdk.virtualThreadScheduler.parallelism, or run it on a platform thread.");
    }

    Optional<StopFailedException> stopFailure() {
        return Optional.ofNullable(stopFailure);
    }

    @Override
    public void started() {
        events.accept(this, new Event.Started(WorkKind.of(spec, service).handoverGraceNanos(spec)));
    }

    @Override
    public void dying(Throwable why) {
        events.accept(this, new Event.Dying(why));
    }

    @Override
    public void ended(Exit exit) {
        ended = true;
        events.accept(this, new Event.Ended(exit));
    }

    @Override
    public void stuck() {
        isOnlyStuckLeft = true;
        // In an outage grace, a tree says this as soon as all children have had their shares.
        if (!isInInheritedOutageGrace) {
            events.accept(this, new Event.FoundStuck());
        }
    }

    @Override
    public void broken(Throwable why) {
        if (why instanceof StopFailedException failure) {
            stopFailure = failure;
        }
        LOG.log(Level.ERROR, why.getMessage(), why.getCause());
        events.accept(this, new Event.ChildStateUnknown(why));
    }

    @Override
    public void notAsked(Throwable why) {
        LOG.log(Level.ERROR, "The attempt to stop or kill " + spec.id() + " has failed.", why);
        events.accept(this, new Event.StopRequestFailed());
    }
}
