package dev.highlander.internal.node;

import dev.highlander.SingletonListener;
import dev.highlander.TermStart;
import dev.highlander.WhenStuck;
import dev.highlander.internal.job.JobsStart;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.job.schedule.Outlast;
import dev.highlander.internal.node.OpenSingletons.Closer;
import dev.highlander.internal.reservation.OutageGrace;
import dev.highlander.internal.singleton.JvmHalt;
import dev.highlander.internal.singleton.SingletonMachine.Policy;
import dev.highlander.internal.singleton.SingletonMachine.Restarts;
import dev.highlander.internal.singleton.SingletonRunner;
import dev.highlander.internal.singleton.SingletonView;
import dev.highlander.internal.singleton.StartWithTerm;
import dev.highlander.internal.singleton.hints.AgentJobRecipe;
import dev.highlander.internal.singleton.hints.SingletonHints;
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
        AtomicReference<@Nullable OpenSingleton> latest = new AtomicReference<>();
        return () -> {
            OpenSingleton singleton = open(key, child, restarts, TreeScope.current(), latest.get());
            latest.set(singleton);
            return singleton.runner();
        };
    }

    private OpenSingleton open(
            Key key, ChildSpec given, Restarts restarts, @Nullable TreeScope scope, @Nullable OpenSingleton previous) {
        check(given);
        Optional<AgentJobRecipe> ofAgent = recipeOf(given, AgentJobRecipe.class);
        ofAgent.ifPresent(_ -> runtime.hints().copyPauses());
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
            OpenSingletons.ownersOf(Thread.currentThread())
                    .forEach(outer -> outer.reporter().checkNested(child));
        }
        // The commands of an agent can outlive the process, so its death proves nothing.
        boolean isFreedByRestart = jobs.isPresent()
                ? ofAgent.isEmpty()
                : child.start().diesWithProcess()
                        && TreeRecipe.bottomUp(child)
                                .anyMatch(each -> outageGraceOf(each).isPresent());
        SingletonView view = new SingletonView(key, child, locks, this::outageGraceOf);
        var settings = new SingletonRunner.Settings(policy, halt, isFreedByRestart, scope);
        OpenSingleton singleton =
                runtime.enter(threads -> new OpenSingleton(view, settings, allHints, runtime, threads));
        if (scope != null) {
            scope.onExpectedClose(singleton::expectClose);
        }
        if (previous != null) {
            singleton.reporter().inheritFailures(previous.reporter());
            previous.hints().stopReporting();
        }
        boolean hasLease = locks.guarantee().lease().isPresent();
        if (hasLease && child.start() instanceof ComponentRecipe) {
            JvmWarmUp.once(locks.time(), JvmWarmUp.Work.COMPONENT);
        } else if (hasLease && child.start() instanceof TreeRecipe) {
            JvmWarmUp.once(locks.time(), JvmWarmUp.Work.TREE);
        }
        for (OpenJob job : view.jobs()) {
            Runnable stepDown = () -> singleton.stepDown(Duration.ZERO);
            job.renewTermBy(singleton.reporter().because("its jobs need a new term to save their state", stepDown));
        }
        OpenSingletons.add(singleton, closer);
        singleton.open(listeners);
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
