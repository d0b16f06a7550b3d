package dev.highlander.supervisor;

import dev.highlander.internal.supervisor.ChildThreads;
import dev.highlander.internal.supervisor.CloseableService;
import dev.highlander.internal.supervisor.ComponentRecipe;
import dev.highlander.internal.supervisor.CopyOnChange;
import dev.highlander.internal.supervisor.ServiceStart;
import dev.highlander.internal.supervisor.TaskStart;
import dev.highlander.internal.supervisor.WorkKind;
import dev.highlander.time.DurationText;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The description of a child: an id, a recipe, when to restart it and how to stop it. Immutable: each method that
 * changes a setting returns a new spec.
 *
 * <p>Without {@link #threads} of its own, a child's code runs on daemon threads that are named after it: {@code id} for
 * a task, otherwise {@code id-start}, {@code id-stop} and {@code id-kill}. They have the context class loader of the
 * thread that made the spec, no matter which thread starts or stops the child.
 */
public final class ChildSpec {
    private final Settings settings;

    private static final class Settings extends CopyOnChange<Settings> {
        final String id;
        final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
        Start start;
        Restart restart = Restart.ALWAYS;
        Shutdown shutdown = Shutdown.DEFAULT;
        ChildType type = ChildType.WORKER;
        boolean significant;

        private @Nullable Duration progress;
        private @Nullable Duration outageGrace;
        private @Nullable ThreadFactory threads;

        Settings(String id, Start start) {
            this.id = id;
            this.start = start;
        }
    }

    private ChildSpec(Settings settings) {
        this.settings = settings;
    }

    private ChildSpec with(Consumer<Settings> change) {
        return new ChildSpec(settings.with(change));
    }

    /** A child made by a recipe of your own. It is always restarted, and has five seconds to stop. */
    public static ChildSpec of(String id, Start start) {
        if (id.isBlank()) {
            throw new IllegalArgumentException("The child's id is empty. Give it at least one visible character.");
        }
        return new ChildSpec(new Settings(id, Objects.requireNonNull(start, "start")));
    }

    /** A loop or a job on a platform thread of its own, which is interrupted to stop it. */
    public static ChildSpec task(String id, Task task) {
        Objects.requireNonNull(task, "task");
        return of(id, new TaskStart(id, task, null));
    }

    /** A loop or a job on a thread that {@code threads} makes, which is interrupted to stop it. */
    public static ChildSpec task(String id, ThreadFactory threads, Task task) {
        Objects.requireNonNull(task, "task");
        return of(id, new TaskStart(id, task, threads)).threads(threads);
    }

    /**
     * Anything with a start, a stop and threads of its own, such as a consumer. <b>If its node crashes, the takeover takes about a
     * minute,</b> because a component has an {@linkplain #outageGrace(Duration) outage grace} of 40 s.
     *
     * <pre>{@code
     * highlander.start(ChildSpec.component("orders", consumer::start, consumer::stop));
     * }</pre>
     *
     * <p><b>{@code stop} must return only when all work has ended.</b> It is never interrupted. After a grace of 25 s, it is reported as
     * stuck, but the key is still released when it returns. {@link ManagedComponent} has all rules.
     */
    public static ChildSpec component(String id, Task start, Task stop) {
        return component(id, start, stop, () -> true);
    }

    /**
     * A {@linkplain #component(String, Task, Task) component} that is stopped and restarted if {@code isAlive} returns false or throws. That
     * check runs once a second. <b>If its node crashes, the takeover takes about a minute.</b>
     */
    public static ChildSpec component(String id, Task start, Task stop, Callable<Boolean> isAlive) {
        ManagedComponent component = ManagedComponent.of(start, stop, isAlive);
        return component(id, () -> component);
    }

    /**
     * A {@linkplain #component(String, Task, Task) component} that {@code factory} makes anew for each start, because it can run only once.
     * The factory must not start any work. <b>If its node crashes, the takeover takes about a minute.</b>
     *
     * <pre>{@code
     * ChildSpec.component("reports", () -> {
     *     Scheduler quartz = newScheduler();
     *     return ManagedComponent.of(quartz::start, () -> quartz.shutdown(true));
     * });
     * }</pre>
     */
    public static ChildSpec component(String id, Callable<? extends ManagedComponent> factory) {
        Objects.requireNonNull(factory, "factory");
        return WorkKind.COMPONENT.withGraces(of(id, new ComponentRecipe(id, factory)));
    }

    /**
     * A service that is started and stopped. Its stop is interrupted after its grace, so use a {@linkplain #component(String, Task, Task)
     * component} if the stop waits for work. The default grace is 5 s, or 25 s if its singleton hands its key over without a shutdown.
     */
    public static <S> ChildSpec service(String id, Service<S> service) {
        Objects.requireNonNull(service, "service");
        return of(id, new ServiceStart<>(id, service));
    }

    /** A service that {@code factory} starts and whose {@code close()} stops it. */
    public static ChildSpec service(String id, Callable<? extends AutoCloseable> factory) {
        Objects.requireNonNull(factory, "factory");
        return service(id, new CloseableService(factory));
    }

    /** A service that {@code factory} starts from {@code argument} and whose {@code close()} stops it. */
    public static <A> ChildSpec service(String id, A argument, Factory<? super A> factory) {
        Objects.requireNonNull(factory, "factory");
        return service(id, () -> factory.create(argument));
    }

    /** An operating-system command, with the standard streams of this process. See {@link #command(String, Command)} for its stop. */
    public static ChildSpec command(String id, String... command) {
        return of(id, Command.of(command));
    }

    /**
     * An operating-system command. On Unix, a stop sends SIGTERM to its process and all descendants at once. For a worker that must get
     * the signal alone to finish its tasks, such as Celery, use {@code highlander run --term-to first} instead.
     */
    public static ChildSpec command(String id, Command command) {
        return of(id, command);
    }

    /**
     * A supervisor and its children. Its stop has no time limit.
     *
     * <p>If it has only tasks, services and components, at every depth, then a proof that its process has died lets another node take over
     * at once, as for each child alone. So these children must not start processes that outlive the JVM.
     *
     * @throws IllegalArgumentException if a child is significant and the supervisor never shuts itself down
     */
    public static ChildSpec tree(String id, SupervisorSpec tree) {
        Objects.requireNonNull(tree, "tree");
        tree.check();
        return of(id, new TreeStart(tree.nameIfNone(id)))
                .type(ChildType.SUPERVISOR)
                .shutdown(Shutdown.forEver());
    }

    @CheckReturnValue
    public ChildSpec restart(Restart when) {
        Objects.requireNonNull(when, "restart");
        return with(changed -> changed.restart = when);
    }

    @CheckReturnValue
    public ChildSpec shutdown(Shutdown how) {
        Objects.requireNonNull(how, "shutdown");
        return with(changed -> changed.shutdown = how);
    }

    /**
     * Returns a copy that has {@code grace} to stop after its singleton has lost its key, instead of 3 s. The child is still asked to stop at
     * once, but its kill and the halt of the JVM come later. The default is 40 s for a component. Other children have none, and zero also
     * means none.
     *
     * <p>The singleton reserves its key for that time, but at least for one lease and at most for {@code Highlander.outlast}, whose
     * conditions apply. <b>So after a crash, the takeover takes 1.25 times {@code grace} longer.</b>
     *
     * <p>A child keeps it in a tree, whose singleton reserves the longest one. If a tree has one of its own, all its children share that time
     * instead. It is refused on jobs. Where it has no effect, as on a command or in a peer cluster, the log says why.
     *
     * @throws IllegalArgumentException if {@code grace} is negative or longer than a day
     */
    @CheckReturnValue
    public ChildSpec outageGrace(Duration grace) {
        Objects.requireNonNull(grace, "grace");
        if (grace.isNegative() || grace.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("An outageGrace of " + DurationText.of(grace)
                    + " is out of range. Use at most a day, or 0 for none.");
        }
        return with(changed -> changed.outageGrace = grace);
    }

    /** Returns a copy with another recipe, for code that wraps a child. The copy expects no progress. */
    @CheckReturnValue
    public ChildSpec start(Start recipe) {
        Objects.requireNonNull(recipe, "start");
        return with(changed -> {
            changed.start = recipe;
            changed.progress = null;
        });
    }

    /** Returns a copy that is listed as a child of type {@code kind}. */
    @CheckReturnValue
    public ChildSpec type(ChildType kind) {
        Objects.requireNonNull(kind, "type");
        return with(changed -> changed.type = kind);
    }

    /**
     * Returns a copy whose end can shut its supervisor down; see {@link AutomaticShutdown}. A child that is always
     * restarted can't be significant.
     */
    @CheckReturnValue
    public ChildSpec significant() {
        return with(changed -> changed.significant = true);
    }

    /**
     * Returns a copy that must report progress through its singleton's term. If the child is silent for {@code atMost}
     * after the beginning of its start or its latest report, it is stopped and counts as failed. A freeze of this
     * process does not count if it lasts more than half of {@code atMost}.
     *
     * @throws IllegalArgumentException if {@code atMost} is not 100 ms to a day, or if the child is not handed a term.
     *     {@code Highlander.task}, {@code child} and {@code tree} make children that are handed a term
     */
    @CheckReturnValue
    public ChildSpec expectProgress(Duration atMost) {
        Objects.requireNonNull(atMost, "atMost");
        if (atMost.compareTo(Duration.ofMillis(100)) < 0 || atMost.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("A progress timeout of " + DurationText.of(atMost)
                    + " is out of range. Use 100 milliseconds to a day.");
        }
        if (!settings.start.isHandedTerm()) {
            throw new IllegalArgumentException(
                    "The child " + settings.id
                            + " can't report progress, because it gets no Term. Create it with Highlander's task, child or tree, and have it call Term.progress().");
        }
        return with(changed -> changed.progress = atMost);
    }

    /**
     * Returns a copy whose code runs on threads that {@code factory} makes: its start, its stop, its kill, and a task
     * itself. In a tree, children without a factory of their own use this factory too. Supervisors do not run on these
     * threads. The factory must not start the threads itself. So use {@code Thread.ofVirtual().factory()}, and not
     * {@code Thread::startVirtualThread}.
     */
    @CheckReturnValue
    public ChildSpec threads(ThreadFactory factory) {
        Objects.requireNonNull(factory, "factory");
        return with(changed -> changed.threads = factory);
    }

    /** Wraps {@code time} so that it forks threads with this child's thread factory and class loader. */
    public Time threadsBy(Time time) {
        return ChildThreads.of(Objects.requireNonNull(time, "time"), settings.threads, settings.loader);
    }

    public String id() {
        return settings.id;
    }

    public Start start() {
        return settings.start;
    }

    public Restart restart() {
        return settings.restart;
    }

    public Shutdown shutdown() {
        return settings.shutdown;
    }

    /** The time to stop after a lost key, if it is set. */
    public Optional<Duration> outageGrace() {
        return Optional.ofNullable(settings.outageGrace);
    }

    public ChildType type() {
        return settings.type;
    }

    public boolean isSignificant() {
        return settings.significant;
    }

    /** How long the child may be silent, if it is expected to report progress. */
    public Optional<Duration> expectedProgress() {
        return Optional.ofNullable(settings.progress);
    }

    @Override
    public String toString() {
        return "child " + settings.id + " (restart " + settings.restart + ", shutdown " + settings.shutdown
                + (settings.progress == null ? "" : ", progress every " + settings.progress) + ")";
    }
}
