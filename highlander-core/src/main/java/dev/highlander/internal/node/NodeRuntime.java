package dev.highlander.internal.node;

import dev.highlander.Highlander;
import dev.highlander.NotHeldException;
import dev.highlander.internal.job.JobsStart;
import dev.highlander.internal.job.NodeJobs;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.placement.PlacementRunner;
import dev.highlander.internal.reservation.HiddenShelf;
import dev.highlander.internal.reservation.NodeReservations;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.internal.singleton.NodeResources;
import dev.highlander.internal.singleton.hints.AgentJobRecipe;
import dev.highlander.internal.singleton.hints.NodeHints;
import dev.highlander.internal.singleton.hints.SameMachineGroup;
import dev.highlander.internal.singleton.hints.SingletonHints;
import dev.highlander.internal.singleton.report.NodeLog;
import dev.highlander.internal.supervisor.ChildExecutor;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state that the singletons of one {@link Highlander} share: the handlers of hints, and three threads that exist
 * while a singleton is open.
 *
 * <p>The decisions thread runs the machines and watches deadlines; it does no I/O and runs no foreign code. The second
 * thread starts and stops children. The third logs and calls listeners.
 */
public final class NodeRuntime {
    private final Locks locks;
    private final Time time;
    private final System.Logger log;
    /**
     * The class loader for the shared threads. They must not keep the loader of whichever application opened the first
     * singleton.
     */
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

    private final Function<String, RuntimeException> notHeld;
    private final NodeHints hints;
    private final Set<OpenSingleton> open = new HashSet<>();
    private final Set<String> graceWarnings = ConcurrentHashMap.newKeySet();
    private @Nullable Threads threads;
    private @Nullable NodeJobs jobs;
    private long leap;
    private long steps;

    /** The shared threads, and the parts that run on them. */
    record Threads(NodeResources ofRunners, NodeLog log, PlacementRunner placements) {}

    /**
     * @param log gets the log lines of the singletons
     * @param notHeld makes a {@link NotHeldException} from its message, because its constructor is package-private
     */
    public NodeRuntime(Locks locks, System.Logger log, Function<String, RuntimeException> notHeld) {
        this.locks = locks;
        this.time = locks.time();
        this.log = log;
        this.notHeld = notHeld;
        this.hints = new NodeHints(locks, this::hintsOfSingletons);
    }

    public NodeHints hints() {
        return hints;
    }

    /** See {@link NodeLog#warnOfOutageGrace}. */
    synchronized void warnOfOutageGrace(String id, String why) {
        if (threads != null) {
            threads.log.warnOfOutageGrace(id, why);
        }
    }

    /** The jobs of this node. A program without jobs loads none of their classes. */
    public synchronized NodeJobs jobs() {
        jobs = jobs == null ? new NodeJobs(locks) : jobs;
        return jobs;
    }

    /** Opens the jobs of a singleton, and returns the recipe that runs them. */
    JobsStart openJobs(
            Key key,
            JobsStart recipe,
            long graceNanos,
            boolean obeysOnlyStored,
            Optional<AgentJobRecipe> ofAgent,
            Optional<Duration> outlast) {
        recipe.refuseListWithoutStore(locks);
        hints.copyPauses();
        Optional<SameMachineGroup> machine = ofAgent.flatMap(AgentJobRecipe::machine);
        OpenJob.Settings settings = new OpenJob.Settings(
                graceNanos,
                machine.isPresent() ? 2 : 1,
                obeysOnlyStored,
                ofAgent.map(AgentJobRecipe::file),
                outlast,
                () -> hints.standstillOf(key, machine.map(SameMachineGroup::key), obeysOnlyStored));
        return Daemons.callWith(loader, () -> jobs().open(key, recipe, settings));
    }

    void closeJobs(List<OpenJob> ended) {
        if (!ended.isEmpty()) {
            jobs().close(ended);
        }
    }

    /** Creates a singleton and adds it to the open singletons. Other threads see the singleton only when it is fully constructed. */
    OpenSingleton enter(Function<Threads, OpenSingleton> make) {
        return Daemons.callWith(loader, () -> add(make));
    }

    private synchronized OpenSingleton add(Function<Threads, OpenSingleton> make) {
        Threads shared = threads;
        if (shared == null) {
            String node = locks.node().name();
            Agenda decisions = time.agenda("highlander " + node);
            ChildExecutor executor = new ChildExecutor(time, "highlander-children " + node, decisions);
            Agenda events = time.agenda("highlander-events " + node);
            Function<ReservationShelf, NodeReservations> opener = shelf -> {
                NodeReservations opened = new NodeReservations(locks, shelf, decisions, events);
                opened.keepLooking(() -> hintsOfSingletons().stream().anyMatch(SingletonHints::runsJobs));
                return opened;
            };
            NodeReservations reservations =
                    ReservationShelf.of(locks).map(opener).orElse(null);
            shared = new Threads(
                    new NodeResources(decisions, executor, reservations, new HiddenShelf(opener), notHeld),
                    new NodeLog(log, events, locks, this::size, graceWarnings),
                    new PlacementRunner(locks, () -> List.copyOf(hintsOfSingletons()), decisions));
            threads = shared;
            leap = time.leap();
            steps = time.steps();
            locks.guarantee().lease().ifPresent(lease -> {
                watchForSuspend(decisions, lease);
                JvmWarmUp.once(time, JvmWarmUp.Work.TASK);
            });
        }
        OpenSingleton singleton = make.apply(shared);
        if (open.isEmpty()) {
            hints.begin(shared.ofRunners.decisions());
        }
        open.add(singleton);
        return singleton;
    }

    public synchronized List<OpenSingleton> open() {
        return open.stream().filter(OpenSingleton::isListed).toList();
    }

    /** Throws {@link IllegalArgumentException} if the singleton of another key sets a pod label called {@code name}. */
    void refuseSharedLabel(String name, Key key) {
        for (OpenSingleton other : open()) {
            if (other.hints().hasLabel(name) && !other.key().normal().equals(key.normal())) {
                throw new IllegalArgumentException("The keys " + other.key() + " and " + key
                        + " both have a pod label called " + name
                        + ". Give each key a label with a name of its own, because they may run in different pods.");
            }
        }
    }

    private synchronized List<SingletonHints> hintsOfSingletons() {
        return open.stream().map(OpenSingleton::hints).toList();
    }

    private synchronized int size() {
        return open.size();
    }

    synchronized void leave(OpenSingleton singleton) {
        Threads shared = threads;
        Optional<NodeReservations> reservations =
                shared == null ? Optional.empty() : shared.ofRunners.reservationsInUse();
        reservations.ifPresent(node -> node.forget(singleton.key()));
        if (open.remove(singleton) && open.isEmpty() && shared != null) {
            threads = null;
            shared.placements.end();
            reservations.ifPresent(NodeReservations::close);
            // Close after the queued work, because a hold that was granted meanwhile has to be released.
            shared.ofRunners.decisions().execute(() -> {
                shared.ofRunners.executor().close();
                shared.ofRunners.decisions().close();
            });
            shared.log.close();
            hints.end();
        }
    }

    private void tickAfterLeap(Lease lease) {
        long seen = time.leap();
        Set<OpenSingleton> all;
        synchronized (this) {
            if (seen == leap) {
                return;
            }
            long by = seen - leap;
            long stepsBefore = steps;
            leap = seen;
            steps = time.steps();
            boolean isStep = steps - stepsBefore > by / 2;
            if (by >= lease.margin() && threads != null) {
                threads.log.clockLeapt(by, isStep);
            }
            all = Set.copyOf(open);
        }
        all.forEach(each -> each.runner().tick());
    }

    /**
     * Polls for leaps of the wall clock. Threads wait by the monotonic clock, so their timers would otherwise be late
     * by the length of a suspend.
     */
    private void watchForSuspend(Agenda agenda, Lease lease) {
        long every = Math.min(100_000_000L, lease.margin() / 2);
        Runnable watch = new Runnable() { // made once, since there may be no memory for it later
                    @Override
                    public void run() {
                        try {
                            tickAfterLeap(lease);
                        } finally {
                            agenda.at(time.nanos() + every, this);
                        }
                    }
                };
        agenda.at(time.nanos() + every, watch);
    }
}
