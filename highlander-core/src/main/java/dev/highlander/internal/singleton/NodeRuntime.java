package dev.highlander.internal.singleton;

import dev.highlander.Highlander;
import dev.highlander.NotHeldException;
import dev.highlander.Standstill;
import dev.highlander.internal.access.OptionalRecords;
import dev.highlander.internal.job.JobsStart;
import dev.highlander.internal.job.NodeJobs;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.location.LocationRunner;
import dev.highlander.internal.placement.PlacementRunner;
import dev.highlander.internal.request.LocalSingleton;
import dev.highlander.internal.request.MoveHandler;
import dev.highlander.internal.request.StandstillRunner;
import dev.highlander.internal.reservation.HiddenShelf;
import dev.highlander.internal.reservation.NodeReservations;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.internal.supervisor.ChildExecutor;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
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
    private final LocationRunner locations;
    private final MoveHandler moves;
    private final StandstillRunner standstills;
    private final Set<SingletonRunner> open = new HashSet<>();
    private final Set<String> graceWarnings = new HashSet<>();
    private @Nullable Threads threads;
    private @Nullable NodeJobs jobs;
    private long leap;
    private long steps;

    /**
     * The shared threads, and the parts that run on them.
     *
     * @param decisions decides and watches deadlines
     * @param executor starts and stops children
     * @param events logs and calls listeners
     * @param placements decides who gets the keys of this node
     * @param reservations null if the locks show none
     */
    public record Threads(
            Agenda decisions,
            ChildExecutor executor,
            Agenda events,
            PlacementRunner placements,
            @Nullable NodeReservations reservations,
            HiddenShelf hiddenShelf) {
        Optional<NodeReservations> reservationsInUse() {
            return reservations != null ? Optional.of(reservations) : hiddenShelf.found();
        }
    }

    /**
     * @param log gets the log lines of the singletons
     * @param notHeld makes a {@link NotHeldException} from its message, because its constructor is package-private
     */
    public NodeRuntime(Locks locks, System.Logger log, Function<String, RuntimeException> notHeld) {
        this.locks = locks;
        this.time = locks.time();
        this.log = log;
        this.notHeld = notHeld;
        this.locations = new LocationRunner(locks, () -> List.copyOf(hints()));
        Supplier<List<LocalSingleton>> singletons = () -> List.copyOf(hints());
        this.moves = new MoveHandler(locks, singletons);
        this.standstills = new StandstillRunner(locks, singletons);
    }

    System.Logger log() {
        return log;
    }

    /** Logs why an outage grace does not apply. Each reason is logged once, because it may hold for a thousand keys. */
    synchronized void warnOfOutageGrace(String id, String why) {
        if (threads != null && graceWarnings.add(why)) {
            boolean canLoseKey = locks.guarantee().lease().isPresent();
            String text = id + " does not get its outageGrace"
                    + (canLoseKey ? ", so a slow stop in an outage can halt the JVM. " : ". ") + why
                    + " This is logged only for the first such key.";
            threads.events.execute(() -> log.log(canLoseKey ? Level.WARNING : Level.INFO, text));
        }
    }

    Function<String, RuntimeException> notHeld() {
        return notHeld;
    }

    public LocationRunner locations() {
        return locations;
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
        copyPauses();
        Optional<SameMachineGroup> machine = ofAgent.flatMap(AgentJobRecipe::machine);
        OpenJob.Settings settings = new OpenJob.Settings(
                graceNanos,
                machine.isPresent() ? 2 : 1,
                obeysOnlyStored,
                ofAgent.map(AgentJobRecipe::file),
                outlast,
                () -> standstillOf(key, machine, obeysOnlyStored));
        return Daemons.callWith(loader, () -> jobs().open(key, recipe, settings));
    }

    void closeJobs(List<OpenJob> ended) {
        if (!ended.isEmpty()) {
            jobs().close(ended);
        }
    }

    /** A pause of a shared key pauses all its jobs. It comes before a drain, during which these jobs may go on. */
    Optional<Standstill> standstillOf(Key key, Optional<SameMachineGroup> machine, boolean onlyStored) {
        Optional<Standstill> own = standstills.of(key, onlyStored);
        boolean isPaused = own.isPresent() && own.get().kind() == Standstill.Kind.KEY;
        return isPaused || machine.isEmpty()
                ? own
                : standstills.of(machine.get().key(), onlyStored);
    }

    /** Makes pauses outlast a restart, if the lock service keeps no notes but can store the records of jobs. */
    void copyPauses() {
        if (locks.notes().isEmpty()) {
            OptionalRecords.of(locks).ifPresent(standstills::copyPausesTo);
        }
    }

    MoveHandler moves() {
        return moves;
    }

    StandstillRunner standstills() {
        return standstills;
    }

    /** Creates a runner and adds it to the open runners. Other threads see the runner only when it is fully constructed. */
    public SingletonRunner enter(Function<Threads, SingletonRunner> make) {
        return Daemons.callWith(loader, () -> add(make));
    }

    private synchronized SingletonRunner add(Function<Threads, SingletonRunner> make) {
        Threads shared = threads;
        if (shared == null) {
            String node = locks.node().name();
            Agenda decisions = time.agenda("highlander " + node);
            ChildExecutor executor = new ChildExecutor(time, "highlander-children " + node, decisions);
            Agenda events = time.agenda("highlander-events " + node);
            Function<ReservationShelf, NodeReservations> opener = shelf -> {
                NodeReservations opened = new NodeReservations(locks, shelf, decisions, events);
                opened.keepLooking(() -> hints().stream().anyMatch(SingletonHints::runsJobs));
                return opened;
            };
            shared = new Threads(
                    decisions,
                    executor,
                    events,
                    new PlacementRunner(locks, () -> List.copyOf(hints()), decisions),
                    ReservationShelf.of(locks).map(opener).orElse(null),
                    new HiddenShelf(opener));
            threads = shared;
            leap = time.leap();
            steps = time.steps();
            locks.guarantee().lease().ifPresent(lease -> {
                watchForSuspend(decisions, lease);
                JvmWarmUp.once(time, false);
            });
        }
        SingletonRunner runner = make.apply(shared);
        if (open.isEmpty()) {
            locations.haveSingletons(true);
            moves.haveSingletons(true);
            standstills.begin(shared.decisions);
        }
        open.add(runner);
        return runner;
    }

    public synchronized List<SingletonRunner> open() {
        return open.stream().filter(SingletonRunner::isListed).toList();
    }

    /** Throws {@link IllegalArgumentException} if the singleton of another key sets a pod label called {@code name}. */
    void refuseSharedLabel(String name, Key key) {
        for (SingletonRunner other : open()) {
            if (other.hints().hasLabel(name) && !other.key().normal().equals(key.normal())) {
                throw new IllegalArgumentException("The keys " + other.key() + " and " + key
                        + " both have a pod label called " + name
                        + ". Give each key a label with a name of its own, because they may run in different pods.");
            }
        }
    }

    private synchronized List<SingletonHints> hints() {
        return open.stream().map(SingletonRunner::hints).toList();
    }

    synchronized int size() {
        return open.size();
    }

    synchronized void leave(SingletonRunner runner) {
        Threads shared = threads;
        Optional<NodeReservations> reservations = shared == null ? Optional.empty() : shared.reservationsInUse();
        reservations.ifPresent(node -> node.forget(runner.key()));
        if (open.remove(runner) && open.isEmpty() && shared != null) {
            threads = null;
            shared.placements.end();
            reservations.ifPresent(NodeReservations::close);
            // Close after the queued work, because a hold that was granted meanwhile has to be released.
            shared.decisions.execute(() -> {
                shared.executor.close();
                shared.decisions.close();
            });
            shared.events.execute(shared.events::close);
            locations.haveSingletons(false);
            moves.haveSingletons(false);
            standstills.end();
        }
    }

    private void tickAfterLeap(Lease lease) {
        long seen = time.leap();
        Set<SingletonRunner> all;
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
                threads.events.execute(() -> log.log(Level.WARNING, LogLines.leapt(by, isStep)));
            }
            all = Set.copyOf(open);
        }
        all.forEach(SingletonRunner::tick);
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
