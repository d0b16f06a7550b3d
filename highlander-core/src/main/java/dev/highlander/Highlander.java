package dev.highlander;

import dev.highlander.internal.access.NodeAccess;
import dev.highlander.internal.job.JobsStart;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.job.request.History;
import dev.highlander.internal.job.request.Requests;
import dev.highlander.internal.location.LocationMessage;
import dev.highlander.internal.log.LastingLog;
import dev.highlander.internal.placement.Mobility;
import dev.highlander.internal.placement.Placement;
import dev.highlander.internal.request.Requester;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.singleton.Debugger;
import dev.highlander.internal.singleton.JvmHalt;
import dev.highlander.internal.singleton.NodeRuntime;
import dev.highlander.internal.singleton.OpenSingleton;
import dev.highlander.internal.singleton.OpenSingletons;
import dev.highlander.internal.singleton.OpenSingletons.Closer;
import dev.highlander.internal.singleton.RestartPolicy;
import dev.highlander.internal.singleton.RestartPolicy.Intensity;
import dev.highlander.internal.singleton.SingletonHints;
import dev.highlander.internal.singleton.SingletonMachine.Restarts;
import dev.highlander.internal.singleton.SingletonOpener;
import dev.highlander.internal.singleton.SpecFromTerm;
import dev.highlander.internal.singleton.StartWithTerm;
import dev.highlander.internal.status.StatusReader;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.JobTask;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Messages;
import dev.highlander.lock.StuckChildException;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.spi.PodLabel;
import dev.highlander.spi.Visitors;
import dev.highlander.supervisor.Backoff;
import dev.highlander.supervisor.CheckReturnValue;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.ChildType;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.SupervisorSpec;
import dev.highlander.time.DurationText;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs each child on one node at a time, among all processes that share a lock service.
 *
 * <pre>{@code
 * try (Highlander highlander = Highlander.connect(url)) {
 *     highlander.schedule("report", Schedule.cron("30 2 * * *"), run -> report(run.tick()));
 *     highlander.run("mail-relay", term -> mailRelay.loop(term)).await();
 * }
 * }</pre>
 *
 * <ul>
 *   <li><b>Connect</b> by {@link #connect(String)}, or use your own locks by {@link #with(Locks)}. {@link #close} stops everything.
 *   <li><b>Run</b> a loop by {@link #run}, and a job by {@link #schedule(String, Schedule, JobTask) schedule}. For more control, make a spec
 *       by {@link #task}, {@link #child}, {@link #tree} or {@link #jobs(String, JobSpec, JobSpec...) jobs}. These four start nothing: give
 *       the spec to {@link #start(ChildSpec) start}, or to {@link #wrap(ChildSpec) wrap} for a supervisor of yours.
 *   <li><b>Configure</b> the singletons before you start them, for example by {@link #backoff}, {@link #outlast}, {@link #listener} or
 *       {@link #preferredNodes}.
 *   <li><b>Inspect</b> this node by {@link #singletons} and {@link #jobs()}, and all nodes by {@link #status}, {@link #history} and
 *       {@link #locate(String) locate}.
 *   <li><b>Operate</b> by {@link #request}, which drains a node, pauses or moves a key, and starts or stops a run.
 * </ul>
 *
 * <p>Immutable and safe for use by many threads; make one for each lock service. Methods that change a setting, such as
 * {@link #backoff}, return a changed copy.
 */
public final class Highlander implements AutoCloseable {
    /** The shortest lease for which {@link WhenStuck#HALT} is accepted: halting a JVM can itself take seconds. */
    public static final Duration SHORTEST_LEASE_TO_HALT = Duration.ofSeconds(5);

    private static final System.Logger LOG = LastingLog.named("dev.highlander");
    private static final Duration LONGEST = Duration.ofDays(1);
    /** The longest time that a request to other nodes may take. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Locks locks;
    private final Settings settings;
    private final NodeRuntime runtime;

    /** All settings. Only {@link #with(Consumer)} writes to them, before other threads see them. */
    private static final class Settings implements Cloneable {
        @Nullable
        WhenStuck whenStuck;

        Backoff backoff = Backoff.DEFAULT;
        Intensity intensity = new Intensity(
                3, Duration.ofSeconds(5).toNanos(), false, Duration.ofMinutes(1).toNanos());
        List<SingletonListener> listeners = List.of();

        @Nullable
        URI address;

        @Nullable
        PodLabel podLabel;

        Placement placement = Placement.ANYWHERE;
        boolean closedByShutdownHook = true;
        boolean ownsLocks;
        boolean storedRequestsOnly;
        Optional<Duration> outlast = Optional.empty();
        JvmHalt halt = JvmHalt.real();
        DoubleSupplier random = () -> ThreadLocalRandom.current().nextDouble();

        Settings copy() {
            try {
                return (Settings) clone();
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }

    private Highlander(Locks locks, Settings settings, NodeRuntime runtime) {
        this.locks = locks;
        this.settings = settings;
        this.runtime = runtime;
    }

    // Connect.

    /**
     * Connects to the lock service at {@code url}. Returns at once, even if the service is unreachable. {@link #close()}
     * disconnects.
     *
     * <ul>
     *   <li>{@code postgres://user@host/database} or {@code jdbc:postgresql://host/database}: advisory locks, with highlander-postgres
     *   <li>any other JDBC URL, such as {@code jdbc:mysql://host/database}: tables, with highlander-jdbc
     *   <li>{@code kubernetes:}: Leases in the namespace of this pod, with highlander-kubernetes
     *   <li>{@code redis://host:6379}: Redis or Valkey, with highlander-redis
     *   <li>{@code mongodb://host/database}: MongoDB, with highlander-mongodb
     *   <li>{@code cluster://name?peers=host:7800}: a peer cluster, with highlander-cluster
     *   <li>{@code file:///directory}: lock files of this machine
     * </ul>
     *
     * @throws IllegalArgumentException if the URL is wrong, or if the class path has no lock service for it
     */
    public static Highlander connect(String url) {
        return connect(LockSettings.of(url));
    }

    /** Like {@link #connect(String)}, but with a namespace, a lease or other settings. */
    public static Highlander connect(LockSettings settings) {
        Objects.requireNonNull(settings, "settings");
        Locks locks = LockServices.of(Context.PLAIN).find(settings).open(settings);
        return with(locks).with(changed -> changed.ownsLocks = true);
    }

    /** Uses locks that you have opened. You must close them yourself. */
    public static Highlander with(Locks locks) {
        Objects.requireNonNull(locks, "locks");
        return new Highlander(locks, new Settings(), new NodeRuntime(locks, LOG, NotHeldException::new));
    }

    private Highlander with(Consumer<Settings> change) {
        Settings changed = settings.copy();
        change.accept(changed);
        return new Highlander(locks, changed, runtime);
    }

    /**
     * Closes all {@link #singletons()} and waits for their children. Then closes the locks, if {@link #connect} has opened them.
     * Idempotent. If a child or a listener calls this, the method starts closing and does not wait. Close a supervisor with
     * {@linkplain #wrap wrapped} children first, or the supervisor will try to restart them.
     *
     * @throws StuckChildException if a child ignores its kill: its key is not released
     */
    @Override
    public void close() {
        List<OpenSingleton> open =
                runtime.open().stream().map(OpenSingleton::new).toList();
        open.forEach(OpenSingleton::beginToClose);
        StuckChildException stuck = null;
        CompletableFuture<?> closed = CompletableFuture.completedFuture(null);
        for (OpenSingleton singleton : open) {
            try {
                singleton.close();
                if (singleton.state() != State.CLOSED) { // The caller is the singleton's child or a listener.
                    closed = CompletableFuture.allOf(closed, singleton.closed().toCompletableFuture());
                }
            } catch (StuckChildException e) {
                stuck = e;
            }
        }
        if (settings.ownsLocks && closed.isDone()) {
            locks.close();
        } else if (settings.ownsLocks) {
            var unused = closed.thenRun(locks::close);
        }
        if (stuck != null) {
            throw stuck;
        }
    }

    // Run.

    /**
     * Runs {@code task} on one node at a time, under {@code key}. Returns at once. The task runs here when this node is granted the
     * key, and should end when it is interrupted.
     *
     * <p>This is short for {@code start(task(key, task))}, so the task is restarted whether it fails or returns. Use
     * {@link #start} for a child with settings of its own.
     *
     * @throws IllegalStateException if the lock service is closed
     */
    public Singleton run(String key, TermTask task) {
        return start(task(key, task));
    }

    /**
     * Runs {@code task} at each tick of {@code schedule}, on one node at a time. Returns at once. The key is {@code name}.
     *
     * <pre>{@code
     * highlander.schedule("report", Schedule.cron("30 2 * * *", zone), run -> report(run.tick()));
     * }</pre>
     *
     * <p>Each tick is recorded before it begins, so it begins at most once. The latest tick that was due during a handover or a
     * takeover runs late, if there is proof that it never began. {@link #jobs()} tells what has run.
     *
     * @throws IllegalStateException if the lock service is closed
     */
    public Singleton schedule(String name, Schedule schedule, JobTask task) {
        return schedule(JobSpec.of(name, schedule, task));
    }

    /** Like {@link #schedule(String, Schedule, JobTask)}, for a job with settings. This is short for {@code start(jobs(name, job))}. */
    public Singleton schedule(JobSpec job) {
        return start(jobs(Objects.requireNonNull(job, "job").name(), job));
    }

    /** Runs {@code child} on one node at a time, under the key that is its id. */
    public Singleton start(ChildSpec child) {
        return start(keyOf(child), child);
    }

    /**
     * Runs {@code child} on one node at a time, under {@code key}. Returns at once, even if the lock service is
     * unreachable. The child runs here when this node is granted the key.
     *
     * <p>A child that ends by itself is restarted as its spec says, after a wait in which any node may take over.
     * Losses and outages do not count as failures, and never end the singleton.
     *
     * @throws IllegalArgumentException if the lease is too short for {@link WhenStuck#HALT}
     * @throws IllegalStateException if the lock service is closed
     */
    public Singleton start(Key key, ChildSpec child) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(child, "child");
        if (locks.condition().phase() == Condition.Phase.CLOSED) {
            throw new IllegalStateException(
                    "The lock service is closed, so " + key + " can't be claimed. Open a new one.");
        }
        Restarts restarts =
                RestartPolicy.started(child.restart(), settings.intensity, settings.backoff, settings.random);
        return opener(Closer.HOOK).open(key, child, restarts);
    }

    /** Wraps {@code child} for a supervisor of yours, so that it runs on one node at a time. The child's id is the key. */
    @CheckReturnValue
    public ChildSpec wrap(ChildSpec child) {
        return wrap(keyOf(child), child);
    }

    /**
     * Wraps {@code child} as a child for a supervisor of yours. The supervisor starts the wrapper on every node, and
     * {@code child} runs on the node that holds {@code key}.
     *
     * <p>The wrapper ends when the child ends by itself, and the supervisor decides what follows.
     * {@link #restartInPlace} and {@link #standAside} describe the exceptions.
     *
     * @throws IllegalArgumentException if the lease is too short for {@link WhenStuck#HALT}
     */
    @CheckReturnValue
    public ChildSpec wrap(Key key, ChildSpec child) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(child, "child");
        Restarts restarts = RestartPolicy.wrapped(child.restart(), settings.intensity);
        SingletonOpener opener = opener(Closer.SUPERVISOR);
        return child.type(ChildType.SUPERVISOR)
                .start(() -> opener.open(key, child, restarts).runner());
    }

    private static Key keyOf(ChildSpec child) {
        return Key.of(Objects.requireNonNull(child, "child").id());
    }

    private WhenStuck defaultWhenStuck() {
        boolean needsHalt =
                locks.guarantee().neverTwo() && locks.guarantee().lease().isPresent();
        return needsHalt ? Debugger.OF_THIS_JVM.whenStuck(LOG) : WhenStuck.REPORT;
    }

    private SingletonOpener opener(Closer closer) {
        Lease lease = locks.guarantee().lease().orElse(Lease.DEFAULT);
        WhenStuck whenStuck = settings.whenStuck != null ? settings.whenStuck : defaultWhenStuck();
        if (whenStuck == WhenStuck.HALT && lease.length().compareTo(SHORTEST_LEASE_TO_HALT) < 0) {
            throw new IllegalArgumentException("A lease of " + lease.length().toMillis()
                    + " ms is too short for whenStuck(HALT), because halting a JVM can take seconds. Use a lease of at least "
                    + SHORTEST_LEASE_TO_HALT.toSeconds()
                    + " s, or whenStuck(REPORT) if every child surely ends when it is interrupted.");
        }
        var hints = new SingletonHints.Settings(
                settings.address,
                settings.placement,
                Mobility.NONE,
                settings.storedRequestsOnly,
                settings.podLabel,
                Optional.empty());
        return new SingletonOpener(
                locks,
                runtime,
                whenStuck,
                settings.halt,
                settings.outlast,
                hints,
                settings.listeners,
                settings.closedByShutdownHook ? closer : Closer.SOMEBODY_ELSE,
                NoProgressException::new);
    }

    /** Makes the spec of a loop or a job that is handed its term. */
    @CheckReturnValue
    public ChildSpec task(String id, TermTask body) {
        Objects.requireNonNull(body, "body");
        return child(id, SpecFromTerm.task(id, body));
    }

    /** Makes the spec of a child from a recipe of your own, which is handed the term. */
    @CheckReturnValue
    public ChildSpec child(String id, TermStart recipe) {
        Objects.requireNonNull(recipe, "recipe");
        return ChildSpec.of(id, new StartWithTerm(id, recipe));
    }

    /**
     * Makes the spec of a supervision tree that is built from its term. The tree's stop has no time limit, unless the
     * key is lost.
     */
    @CheckReturnValue
    public ChildSpec tree(String id, Function<? super Term, SupervisorSpec> tree) {
        Objects.requireNonNull(tree, "tree");
        return child(id, new SpecFromTerm(term -> ChildSpec.tree(id, tree.apply(term)), false))
                .type(ChildType.SUPERVISOR)
                .shutdown(Shutdown.forEver());
    }

    /**
     * Makes the spec of a child that runs jobs, for jobs that share a key. Give it to {@link #start} or {@link #wrap}. Its grace is
     * 30 seconds: an orderly stop waits that long before it interrupts a run.
     *
     * @throws IllegalArgumentException if two jobs have the same name
     */
    @CheckReturnValue
    public ChildSpec jobs(String id, JobSpec first, JobSpec... more) {
        return child(
                        id,
                        JobsStart.of(
                                Stream.concat(Stream.of(first), Stream.of(more)).toList()))
                .shutdown(OpenJob.DEFAULT_GRACE);
    }

    // Configure.

    /** Sets what happens to a child that ignores its kill while its key is lost. */
    @CheckReturnValue
    public Highlander whenStuck(WhenStuck what) {
        Objects.requireNonNull(what, "what");
        return with(changed -> changed.whenStuck = what);
    }

    /**
     * Sets the waits between the restarts of a {@linkplain #start started} child. The default is
     * {@link Backoff#DEFAULT}.
     */
    @CheckReturnValue
    public Highlander backoff(Backoff waits) {
        Objects.requireNonNull(waits, "waits");
        return with(changed -> changed.backoff = waits);
    }

    /**
     * Restarts a child at once on this node, up to {@code most} times within {@code window}. The node keeps the key and
     * the token, and other nodes notice nothing. Without this setting, the node gives the key up when the child ends.
     *
     * <p>An end counts only if the child's spec asks for a restart. Losses, conflicts and outages never count.
     * {@link #standAside} describes what follows one restart too many.
     *
     * @throws IllegalArgumentException if {@code most} is negative, or {@code window} is zero, negative or longer than
     *     a day
     */
    @CheckReturnValue
    public Highlander restartInPlace(int most, Duration window) {
        Objects.requireNonNull(window, "window");
        if (most < 0 || window.isNegative() || window.isZero() || window.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(most + " restarts in place in " + DurationText.of(window)
                    + " are out of range. Use zero or more, in more than zero and at most a day.");
        }
        return with(changed ->
                changed.intensity = new Intensity(most, window.toNanos(), true, changed.intensity.standAsideNanos()));
    }

    /**
     * Sets how long this node leaves the key to others when its child keeps ending here. The default is a minute; zero
     * turns this off.
     *
     * <p>A crash loop begins with:
     *
     * <ul>
     *   <li>the first end beyond the limit of {@link #restartInPlace}, if that is set
     *   <li>otherwise, for a {@linkplain #start(ChildSpec) started} child, the fourth end in a row
     *   <li>otherwise, for a {@linkplain #wrap(ChildSpec) wrapped} child, the fourth end within five seconds
     * </ul>
     *
     * <p>This node then gives the key up, with {@link Reason#CRASH_LOOP}, and does not claim it for {@code howLong}.
     * The supervisor of a wrapped child is notified only of the second crash loop on this node. That count is reset
     * once the child has run here for {@code howLong}.
     *
     * @throws IllegalArgumentException if {@code howLong} is negative or longer than a day
     */
    @CheckReturnValue
    public Highlander standAside(Duration howLong) {
        Objects.requireNonNull(howLong, "howLong");
        long nanos = RestartPolicy.nanosAside(howLong);
        return with(changed -> {
            Intensity other = changed.intensity;
            changed.intensity = new Intensity(other.most(), other.windowNanos(), other.inPlace(), nanos);
        });
    }

    /**
     * Sets how long an outage of the lock service may last before a job's run is stopped. The run reserves its key for that time, so
     * after a crash during a run, the key waits 1.25 times as long. The default is three minutes, or the lease if that is longer.
     *
     * <p>With zero, runs reserve nothing, but this node still waits for the reservations of others. Singletons without jobs never reserve.
     *
     * @throws IllegalArgumentException unless {@code outage} is zero, or between the lease and a day
     */
    @CheckReturnValue
    public Highlander outlast(Duration outage) {
        Reservation.checkSetting(
                Objects.requireNonNull(outage, "outage"), locks.guarantee().lease());
        return with(changed -> changed.outlast = Optional.of(outage));
    }

    /**
     * Adds a listener. It gets every transition of every singleton that is opened afterwards, including wrapped ones.
     */
    @CheckReturnValue
    public Highlander listener(SingletonListener listener) {
        Objects.requireNonNull(listener, "listener");
        return with(changed -> changed.listeners =
                Stream.concat(changed.listeners.stream(), Stream.of(listener)).toList());
    }

    /**
     * Sets the address at which other nodes can call this node, such as {@code http://10.0.0.5:8080}. {@link #locate}
     * returns the address while a child runs here. A child can {@linkplain Term#publish publish} a different address
     * for itself.
     *
     * @param where an absolute URI of at most 500 characters. All nodes of the lock service can read it, so it must not
     *     contain a password
     * @throws IllegalArgumentException if the address breaks these rules
     */
    @CheckReturnValue
    public Highlander address(URI where) {
        URI address = LocationMessage.checkedAddress(where);
        return with(changed -> changed.address = address);
    }

    /**
     * Labels this Kubernetes pod while a child runs here, so that a Service can select the holder. Works with every lock service,
     * and needs highlander-kubernetes and the rights to list and patch pods. Use the returned copy for one key only.
     *
     * <p>The removal begins with the child's stop, and never delays it. The release of the key waits for the removal, for a tenth of
     * the lease at most. The next holder removes a label that was left behind. Failures are logged, retried and shown by
     * {@link Singleton#labelProblem()}; the child runs anyway.
     *
     * @param label {@code name=value}, such as {@code runs-the-relay=yes}
     * @throws IllegalArgumentException if the label is invalid, this process is not in a pod, or highlander-kubernetes is missing
     */
    @CheckReturnValue
    public Highlander podLabel(String label) {
        return podLabel(label, System.getenv());
    }

    /** Like {@link #podLabel(String)}, but finds the pod by the given environment variables, such as {@code POD_NAME}. */
    @CheckReturnValue
    public Highlander podLabel(String label, Map<String, String> environment) {
        Objects.requireNonNull(label, "label");
        return labelledBy(PodLabel.of(label, Objects.requireNonNull(environment, "environment")));
    }

    Highlander labelledBy(PodLabel label) {
        return with(changed -> changed.podLabel = label);
    }

    /**
     * Sets whether this node may run children. The default is true. A node that is not a candidate never claims a key, but
     * still locates and shows its singletons.
     */
    @CheckReturnValue
    public Highlander candidate(boolean mayRun) {
        return with(changed -> changed.placement = changed.placement.candidate(mayRun));
    }

    /**
     * Names the nodes that should run the child. A preferred node gets the key if one claims it. Other nodes wait two
     * seconds after their own start, so that preferred nodes can claim first. A running child stays where it is.
     *
     * <p>Give the same names on all nodes. A node without a name of its own goes by the name of its machine.
     */
    @CheckReturnValue
    public Highlander preferredNodes(String... names) {
        return with(changed -> changed.placement = changed.placement.preferred(List.of(names)));
    }

    /**
     * Names the nodes that should run the child only if no other node can. The rules of {@link #preferredNodes} apply.
     */
    @CheckReturnValue
    public Highlander avoidedNodes(String... names) {
        return with(changed -> changed.placement = changed.placement.avoided(List.of(names)));
    }

    /**
     * Makes singletons ignore all requests that the lock service has not stored. Storing a request takes a right on a table or a
     * directory, whereas on Postgres every role that may connect can send one.
     *
     * <p>Step-downs and moves are never stored, so they are refused. So are all drains and pauses on Postgres without a ledger,
     * and in a peer cluster. {@link Singleton#stepDown} still works.
     */
    @CheckReturnValue
    public Highlander storedRequestsOnly() {
        return with(changed -> changed.storedRequestsOnly = true);
    }

    /**
     * Leaves out the JVM shutdown hook, for a framework that has its own order of closing. By default, the hook closes
     * supervisors, then {@linkplain #start started} singletons, and then their locks.
     */
    @CheckReturnValue
    public Highlander withoutShutdownHook() {
        return with(changed -> changed.closedByShutdownHook = false);
    }

    Highlander halt(JvmHalt how) {
        return with(changed -> changed.halt = how);
    }

    /** Replaces the source of numbers in [0, 1) for the jitter of restarts. Tests use this. */
    Highlander random(DoubleSupplier numbers) {
        return with(changed -> changed.random = numbers);
    }

    // Inspect.

    /**
     * Returns the status of the jobs of all open {@link #singletons()}, sorted by key and name. Returns at once. A standby reports
     * them too, a few seconds behind the holder.
     */
    public List<JobStatus> jobs() {
        return runtime.jobs().statuses();
    }

    /**
     * Returns the open singletons of this {@code Highlander} and of all its copies, in no particular order. A
     * {@linkplain #wrap wrapped} child is open once its supervisor has started it.
     */
    public List<Singleton> singletons() {
        return runtime.open().stream().<Singleton>map(OpenSingleton::new).toList();
    }

    /**
     * Finds the singleton of {@code key} that is open in this JVM, started or wrapped, on any lock service. If there
     * are several, returns the one whose child is here, or else the one that was opened first.
     *
     * <p>If you close a wrapped singleton, its supervisor sees a child that has ended, and may restart it.
     */
    public static Optional<Singleton> find(Key key) {
        Objects.requireNonNull(key, "key");
        return OpenSingletons.find(key);
    }

    /** Calls {@link #find(Key)} with {@code Key.of(key)}. A child's key is its id, unless another key was given. */
    public static Optional<Singleton> find(String key) {
        return find(Key.of(key));
    }

    /**
     * Looks for {@code key} among all nodes, and follows it from node to node until the locator is closed. Returns at once, before
     * anything is known.
     *
     * <p>This node need not run or claim anything. For a singleton that is open in this JVM, {@link #find} tells more.
     */
    public Locator locate(Key key) {
        return runtime.locations().locate(Objects.requireNonNull(key, "key"));
    }

    /** Calls {@link #locate(Key)} with {@code Key.of(key)}. A child's key is its id, unless another key was given. */
    public Locator locate(String key) {
        return locate(Key.of(key));
    }

    /**
     * Asks the lock service which node holds each key of the namespace, and what is drained or paused. Blocks for this node's first
     * attempt to connect, and for the answers of other nodes. On a database, this takes a second connection for a moment.
     *
     * @throws LocksUnavailableException if the lock service can't be asked
     * @throws UnsupportedOperationException if it has no {@linkplain Locks#keyDirectory() directory of keys}
     * @throws IllegalStateException if it is closed
     */
    public Status status() throws InterruptedException {
        refuseIfClosed();
        try (Access access = NodeAccess.of(locks)) {
            return StatusReader.read(access);
        }
    }

    /**
     * Reads the status and the latest runs of all jobs of the namespace, also of those that this node does not have. The jobs are
     * sorted by key and name. Blocks for the store, and for the answers of the nodes that store nothing.
     *
     * <p>A record that can't be read is listed with its {@linkplain JobStatus#problem() problem}, under its id if its job is unknown.
     * Nodes that did not answer are logged as a warning. A program that is not a node uses {@link JobStatus#allOf(String)}.
     *
     * @throws LocksUnavailableException if the lock service can't be asked
     * @throws IllegalStateException if it is closed
     */
    public List<JobStatus> history() throws InterruptedException {
        refuseIfClosed();
        try (Access access = NodeAccess.of(locks)) {
            return History.read(access, jobs()).jobsWithGapsLogged();
        }
    }

    /** The locks that this {@code Highlander} uses. */
    public Locks locks() {
        return locks;
    }

    // Operate.

    /**
     * Sends an operator's request to the nodes, and waits for its effect. That usually takes a minute at most. A drain or a pause can
     * take four, or more with a longer {@link #outlast}, if a silent node has a reserved run.
     *
     * <pre>{@code
     * Receipt receipt = highlander.request(Request.drain("web-1"));
     * if (!receipt.succeeded()) {
     *     throw new IllegalStateException(receipt.message());
     * }
     * }</pre>
     *
     * <p>A name that nobody knows is refused, unless the request is {@linkplain Request#force() forced}.
     *
     * @throws LocksUnavailableException if the lock service can't be asked, or if this node may not store the request there
     * @throws UnsupportedOperationException if the lock service carries no {@linkplain Locks#messages() messages}
     * @throws IllegalStateException if it is closed
     */
    public Receipt request(Request request) throws InterruptedException {
        Objects.requireNonNull(request, "request");
        refuseIfClosed();
        try (Access access = NodeAccess.of(locks)) {
            return Requests.send(request, access, runtime.jobs().open(), asker(), nodes -> () -> {});
        }
    }

    private void refuseIfClosed() {
        if (locks.condition().phase() == Condition.Phase.CLOSED) {
            throw new IllegalStateException(
                    "The lock service is closed, so other nodes can't be asked. Open a new one.");
        }
    }

    private String asker() {
        return "node " + locks.node().name();
    }

    // Deprecated requests.

    /**
     * Asks the holder of {@code key} to stop the child and to leave the key to others for a minute. Waits until that node
     * answers, for at most a minute. {@link Singleton#stepDown} does the same for a singleton on this node.
     *
     * @throws UnsupportedOperationException if the lock service carries no {@linkplain Locks#messages() messages}
     * @deprecated Use {@link #request} with {@link Request#stepDown(Key)}, which also waits for the child to stop.
     */
    @Deprecated(since = "0.4.0")
    public Handover stepDown(Key key) throws InterruptedException {
        Objects.requireNonNull(key, "key");
        return Requester.stepDown(messages(), key, asker(), PATIENCE);
    }

    /**
     * Calls {@link #stepDown(Key)} with {@code Key.of(key)}. A child's key is its id, unless another key was given.
     *
     * @deprecated Use {@link #request} with {@link Request#stepDown(String)}, which also waits for the child to stop.
     */
    @Deprecated(since = "0.4.0")
    public Handover stepDown(String key) throws InterruptedException {
        return stepDown(Key.of(key));
    }

    /**
     * Hands {@code key} over to {@code node}, which must be a standby. The holder stops its child, and all other nodes
     * leave the key to the target. Waits until the target has the key, for at most a minute.
     *
     * @param node the name of a {@linkplain Locks#node() node}
     * @throws UnsupportedOperationException if the lock service carries no {@linkplain Locks#messages() messages}
     * @deprecated Use {@link #request} with {@link Request#move(Key, String)}.
     */
    @Deprecated(since = "0.4.0")
    public Handover move(Key key, String node) throws InterruptedException {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(node, "node");
        return Requester.move(messages(), key, node, asker(), PATIENCE);
    }

    /**
     * Calls {@link #move(Key, String)} with {@code Key.of(key)}. A child's key is its id, unless another key was
     * given.
     *
     * @deprecated Use {@link #request} with {@link Request#move(String, String)}.
     */
    @Deprecated(since = "0.4.0")
    public Handover move(String key, String node) throws InterruptedException {
        return move(Key.of(key), node);
    }

    /**
     * {@linkplain Request#drain Drains} a node, and waits until it has stopped everything, for at most a minute.
     *
     * @param node the name that the node was given. A node without one goes by the name of its machine. Any name is
     *     taken; {@link #request} refuses a misspelt one
     * @throws UnsupportedOperationException if the lock service carries no {@linkplain Locks#messages() messages}
     * @throws IllegalStateException if the lock service can't be reached, or if this node may not store the request there
     * @deprecated Use {@code request(Request.drain(node).force())}.
     */
    @Deprecated(since = "0.4.0")
    public Compliance drain(String node) throws InterruptedException {
        Objects.requireNonNull(node, "node");
        return comply(Request.of(Standstill.Kind.NODE, node, true));
    }

    /**
     * Lets a node that was {@linkplain #drain drained} claim its keys again.
     *
     * @deprecated Use {@code request(Request.undrain(node).force())}.
     */
    @Deprecated(since = "0.4.0")
    public Compliance undrain(String node) throws InterruptedException {
        Objects.requireNonNull(node, "node");
        return comply(Request.of(Standstill.Kind.NODE, node, false));
    }

    /**
     * Stops the singleton of {@code key} on all nodes until somebody {@linkplain #resume resumes} it. The rules of
     * {@link #drain} apply. If the lock service keeps no notes, the pause lasts while a node remembers it.
     *
     * @deprecated Use {@code request(Request.pause(key).force())}.
     */
    @Deprecated(since = "0.4.0")
    public Compliance pause(Key key) throws InterruptedException {
        Objects.requireNonNull(key, "key");
        return comply(Request.pause(key).force());
    }

    /**
     * Calls {@link #pause(Key)} with {@code Key.of(key)}. A child's key is its id, unless another key was given.
     *
     * @deprecated Use {@code request(Request.pause(key).force())}.
     */
    @Deprecated(since = "0.4.0")
    public Compliance pause(String key) throws InterruptedException {
        return pause(Key.of(key));
    }

    /**
     * Lets nodes claim a {@linkplain #pause paused} key again.
     *
     * @deprecated Use {@code request(Request.resume(key).force())}.
     */
    @Deprecated(since = "0.4.0")
    public Compliance resume(Key key) throws InterruptedException {
        Objects.requireNonNull(key, "key");
        return comply(Request.resume(key).force());
    }

    /**
     * Calls {@link #resume(Key)} with {@code Key.of(key)}. A child's key is its id, unless another key was given.
     *
     * @deprecated Use {@code request(Request.resume(key).force())}.
     */
    @Deprecated(since = "0.4.0")
    public Compliance resume(String key) throws InterruptedException {
        return resume(Key.of(key));
    }

    private Compliance comply(Request request) throws InterruptedException {
        refuseIfClosed();
        try (Access access = NodeAccess.of(locks)) {
            return Requester.with(access, asker(), requester -> requester.comply(request, Optional.of(access.keys())));
        }
    }

    private Messages messages() {
        refuseIfClosed();
        return Visitors.messages(locks);
    }
}
