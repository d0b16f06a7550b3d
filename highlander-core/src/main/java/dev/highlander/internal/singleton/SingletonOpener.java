package dev.highlander.internal.singleton;

import dev.highlander.SingletonListener;
import dev.highlander.TermStart;
import dev.highlander.WhenStuck;
import dev.highlander.internal.job.JobsStart;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.job.schedule.Outlast;
import dev.highlander.internal.reservation.OutageGrace;
import dev.highlander.internal.singleton.OpenSingletons.Closer;
import dev.highlander.internal.singleton.SingletonMachine.Policy;
import dev.highlander.internal.singleton.SingletonMachine.Restarts;
import dev.highlander.internal.supervisor.ComponentRecipe;
import dev.highlander.internal.supervisor.TreeRecipe;
import dev.highlander.internal.supervisor.TreeScope;
import dev.highlander.internal.supervisor.WorkKind;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Command;
import dev.highlander.supervisor.Start;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes an open singleton of a child's spec, with the settings of one {@code Highlander}.
 *
 * @param hints without the parts that only the job of an agent has
 * @param noProgress makes a {@code NoProgressException}, because its constructor is package-private
 */
public record SingletonOpener(
        Locks locks,
        NodeRuntime runtime,
        WhenStuck whenStuck,
        JvmHalt halt,
        Optional<Duration> outlast,
        SingletonHints.Settings hints,
        List<SingletonListener> listeners,
        Closer closer,
        LongFunction<Throwable> noProgress) {

    public OpenSingleton open(Key key, ChildSpec child, Restarts restarts) {
        return open(key, child, restarts, null, null);
    }

    /** The recipe with which a supervisor opens the singleton anew for each restart. */
    public Start wrapper(Key key, ChildSpec child, Restarts restarts) {
        AtomicReference<@Nullable SingletonRunner> latest = new AtomicReference<>();
        return () -> {
            SingletonRunner runner = open(key, child, restarts, TreeScope.current(), latest.get())
                    .runner();
            latest.set(runner);
            return runner;
        };
    }

    private OpenSingleton open(
            Key key,
            ChildSpec given,
            Restarts restarts,
            @Nullable TreeScope scope,
            @Nullable SingletonRunner previous) {
        check(given);
        Optional<AgentJobRecipe> ofAgent = recipeOf(given, AgentJobRecipe.class);
        ofAgent.ifPresent(any -> runtime.copyPauses());
        if (hints.label() != null) {
            runtime.refuseSharedLabel(hints.label().name(), key);
        }
        ChildSpec unwrapped =
                ofAgent.isPresent() ? startedBy(given, ofAgent.get().recipe()) : given;
        Optional<JobsStart> jobs = recipeOf(unwrapped, JobsStart.class)
                .map(recipe -> runtime.openJobs(
                        key, recipe, given.shutdown().nanos(), hints.obeysOnlyStored(), ofAgent, outlast));
        ChildSpec child = jobs.isPresent() ? startedBy(given, jobs.get()) : unwrapped;

        Policy policy = policy(child, restarts, jobs.isPresent() ? WorkKind.JOB.cleanUp.toNanos() : 0);
        SingletonHints.Settings allHints = ofAgent.isPresent() ? hints.with(ofAgent.get()) : hints;
        if (outageGraceOf(child).isPresent() && scope == null) {
            ThreadTerms.ownersOf(Thread.currentThread()).forEach(outer -> outer.reserving.checkNested(child));
        }
        // The commands of an agent can outlive the process, so its death proves nothing.
        boolean isFreedByRestart = jobs.isPresent()
                ? ofAgent.isEmpty()
                : child.start().diesWithProcess()
                        && TreeRecipe.bottomUp(child)
                                .anyMatch(each -> outageGraceOf(each).isPresent());
        SingletonRunner runner = runtime.enter(threads -> new SingletonRunner(
                key, child, locks, policy, runtime, threads, halt, allHints, this::outageGraceOf, isFreedByRestart));
        runner.outerScope = scope;
        if (scope != null) {
            scope.onExpectedClose(runner::expectClose);
        }
        if (previous != null) {
            runner.reporter().inheritFailures(previous.reporter());
            runner.tree.inheritFailures(previous.tree);
            runtime.moves().forget(previous.hints());
        }
        if (child.start() instanceof ComponentRecipe
                && locks.guarantee().lease().isPresent()) {
            JvmWarmUp.once(locks.time(), true);
        }
        OpenSingleton singleton = new OpenSingleton(runner);
        for (OpenJob job : runner.jobs()) {
            Runnable stepDown = () -> singleton.stepDown(Duration.ZERO);
            job.renewTermBy(runner.reporter().because("its jobs need a new term to save their state", stepDown));
        }
        OpenSingletons.add(singleton, closer);
        runner.open(singleton, listeners);
        return singleton;
    }

    /** Throws {@link IllegalArgumentException} if {@code child} can't be a singleton. */
    public static void check(ChildSpec child) {
        if (child.outageGrace().isPresent() && recipeOf(child, JobsStart.class).isPresent()) {
            throw new IllegalArgumentException("The job " + child.id()
                    + " can't have an outageGrace, because its runs go on through an outage. Set outlast instead.");
        }
    }

    private Optional<OutageGrace> outageGraceOf(ChildSpec child) {
        Lease lease = locks.guarantee().lease().orElse(Lease.DEFAULT);
        return child.outageGrace()
                .filter(grace -> grace.toNanos() > lease.stopBudget() && !(child.start() instanceof Command))
                .map(grace -> new OutageGrace(
                        grace,
                        lease,
                        outlast,
                        new Outlast(outlast, lease).length(),
                        why -> runtime.warnOfOutageGrace(child.id(), why)));
    }

    private static <T> Optional<T> recipeOf(ChildSpec child, Class<T> kind) {
        return child.start() instanceof StartWithTerm start && kind.isInstance(start.recipe())
                ? Optional.of(kind.cast(start.recipe()))
                : Optional.empty();
    }

    private static ChildSpec startedBy(ChildSpec child, TermStart recipe) {
        return child.start(new StartWithTerm(child.id(), recipe));
    }

    private Policy policy(ChildSpec child, Restarts restarts, long cleanUpNanos) {
        Lease lease = locks.guarantee().lease().orElse(Lease.DEFAULT);
        Optional<Duration> progress = child.expectedProgress();
        return new Policy(
                child.shutdown().nanos(),
                lease.stopBudget(),
                lease.margin(),
                whenStuck == WhenStuck.HALT,
                restarts,
                progress.isPresent() ? progress.get().toNanos() : Long.MAX_VALUE,
                progress.isPresent() ? noProgress : null,
                cleanUpNanos);
    }
}
