package dev.highlander.supervisor;

import dev.highlander.internal.log.LastingLog;
import dev.highlander.internal.supervisor.ChildThreads;
import dev.highlander.internal.supervisor.JvmExit;
import dev.highlander.internal.supervisor.LeftByStart;
import dev.highlander.internal.supervisor.ServiceChild;
import dev.highlander.internal.supervisor.StartPermit;
import dev.highlander.internal.thread.OwnedThreads;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * One run of a child, from the beginning of its start to its end. Only Highlander itself needs this class, so the Javadoc hides it. It is
 * in this package because it uses the private parts of a {@link ChildSpec}.
 *
 * <p>The child's own code runs on threads of the child, so that it can't block the caller. It runs on the caller's thread only if no new
 * thread is available.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a type can be hidden
public final class ChildRun {
    private static final System.Logger LOG = LastingLog.named("dev.highlander.supervisor");

    /** How long a child may take to end by itself before a warning is logged. Also how long its kill may take. */
    private static final long TIMEOUT_NANOS = 1_000_000_000L;

    /**
     * Gets the events of a run, on any thread. Every method must return at once.
     *
     * @hidden
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a type can be hidden
    public interface Listener {
        /** The child has come up. */
        void started();

        /** Nothing of the child runs: it has ended, or was not started. No further event follows. */
        void ended(Exit exit);

        /** Something that the child has started ignores its kill. Called only once, possibly long before a stop. */
        void stuck();

        /**
         * The child was started, but {@link Child#ended} may never complete. Kill the child, and count it as running
         * until it ends.
         */
        void broken(Throwable why);

        /** The child could not be asked to end, or could not be killed. */
        void notAsked(Throwable why);

        /** The child of a {@linkplain ChildRun#checked checked} run, or a child in its tree, is about to start. */
        default void starting(ChildSpec child) {}

        /** A component has died, and its stop has begun. */
        default void dying(Throwable why) {}
    }

    /** The run whose child the current thread is starting. */
    private static final ThreadLocal<@Nullable ChildRun> STARTS = new ThreadLocal<>();

    private final ChildSpec spec;
    private final Time time;
    private final Listener listener;
    private final StartPermit permit;

    @GuardedBy("this")
    private Time.@Nullable Fork starter;

    @GuardedBy("this")
    private @Nullable Thread starting;

    @GuardedBy("this")
    private final List<Child> announced = new ArrayList<>();

    @GuardedBy("this")
    private @Nullable Child child;

    @GuardedBy("this")
    private boolean calledOff;

    @GuardedBy("this")
    private @Nullable Consumer<Child> asked;

    @GuardedBy("this")
    private boolean over;

    /** Makes a run, which {@link #start} begins. Nothing is checked before its start. */
    public ChildRun(ChildSpec spec, Time time, Listener listener) {
        this(spec, time, listener, StartPermit.ALWAYS);
    }

    ChildRun(ChildSpec spec, Time time, Listener listener, StartPermit permit) {
        this.spec = spec;
        this.time = spec.threadsBy(time);
        this.listener = listener;
        this.permit = permit;
    }

    /** Makes a run that calls {@code check} just before it starts its child, or any child in that child's tree. If that throws, the start fails. */
    public static ChildRun checked(ChildSpec spec, Time time, Listener listener, Runnable check) {
        return new ChildRun(spec, time, listener, child -> {
            listener.starting(child);
            check.run();
        });
    }

    /** Starts the child. Call this once. */
    public void start() {
        if (ChildThreads.areSystems(time) && spec.start().isPrompt()) {
            startNow();
            return;
        }
        Time.Fork fork;
        try {
            fork = time.fork(spec.id() + "-start", this::startNow);
        } catch (Throwable t) { // no thread is available
            end(Exit.notStarted(t));
            return;
        }
        startBy(fork);
    }

    private void startBy(Time.Fork fork) {
        boolean late;
        synchronized (this) {
            starter = fork;
            late = calledOff;
        }
        if (late) {
            callOff();
        }
    }

    private void startNow() {
        boolean unwanted;
        synchronized (this) {
            unwanted = calledOff;
            starting = unwanted ? null : Thread.currentThread();
        }
        if (unwanted) {
            end(Exit.stopped());
            return;
        }
        Child started = null;
        Throwable failure = null;
        ChildRun outer = STARTS.get();
        STARTS.set(this);
        try {
            OwnedThreads.mark(Thread.currentThread());
            permit.ensureMayStart(spec);
            started = spec.start().start(time);
        } catch (Throwable t) {
            failure = t;
        } finally {
            OwnedThreads.unmark(Thread.currentThread());
            if (outer == null) {
                STARTS.remove();
            } else {
                STARTS.set(outer);
            }
        }
        if (started == null) {
            notStarted(
                    failure != null
                            ? failure
                            : new IllegalStateException(
                                    "The start of child " + spec.id() + " returned null. Return a Child."));
        } else {
            follow(started);
        }
    }

    /** Stops the children that a failed start has left running. The run ends when they are down. */
    private void notStarted(Throwable why) {
        Exit exit = Exit.notStarted(why);
        List<Child> left = present();
        if (left.isEmpty()) {
            synchronized (this) {
                starting = null;
            }
            end(exit);
            return;
        }
        Child leftovers = new LeftByStart(left, exit);
        follow(leftovers);
        stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        watchEnd(leftovers, why);
    }

    /**
     * Watches a child that is ending by itself, and kills it when its grace is over. Supervisors watch only children
     * that they have asked to end.
     *
     * @param why the cause, which is logged soon because the run may never end
     */
    private void watchEnd(Child ending, @Nullable Throwable why) {
        Runnable kill = () -> ask(ending, "-kill", present -> present.kill(StopReason.SHUTDOWN));
        try {
            Agenda timers = time.agenda(spec.id() + "-end");
            long soon = Time.plus(time.nanos(), TIMEOUT_NANOS);
            long killAt = Math.max(soon, Time.plus(time.nanos(), spec.shutdown().nanos()));
            // On a thread of its own, because a slow log must not delay the kill.
            timers.at(soon, () -> time.fork(spec.id() + "-log", () -> logEnding(why)));
            timers.at(killAt, kill);
            timers.at(Time.plus(killAt, TIMEOUT_NANOS), () -> tell(() -> listener.broken(ignoredKill(why))));
            var _ = ending.ended().whenComplete((_, _) -> timers.close());
        } catch (Throwable _) { // no thread is available that could kill the child later
            kill.run();
        }
    }

    private void logEnding(@Nullable Throwable why) {
        LOG.log(
                Level.WARNING,
                "The child " + spec.id()
                        + " is ending, but part of it still runs. It is not restarted until that part has ended.",
                why);
    }

    private IllegalStateException ignoredKill(@Nullable Throwable why) {
        return new IllegalStateException(
                "The child " + spec.id() + " was ending by itself, but has not stopped within its grace."
                        + " It counts as running until it has ended.",
                why);
    }

    private void follow(Child started) {
        Consumer<Child> meanwhile;
        synchronized (this) {
            starting = null;
            child = started;
            askAboutThreads(started);
            meanwhile = asked;
        }
        listen(started);
        if (meanwhile != null) {
            Thread.interrupted(); // the interrupt was meant for the start, which has returned
            meanwhile.accept(started);
        }
    }

    /**
     * Registers a child that the current thread is starting. Call this before the child's first thread begins, because
     * that thread may ask at once which child it belongs to. A start that combines several children registers each of
     * them.
     */
    public static void announce(Child child) {
        ChildRun run = STARTS.get();
        if (run != null) {
            synchronized (run) {
                run.announced.add(child);
                run.askAboutThreads(child);
            }
            if (child instanceof ServiceChild<?> service) {
                run.watch(service);
            }
        }
    }

    /** An application's own child may own any thread. */
    private void askAboutThreads(Child any) {
        if (!(any instanceof OwnedThreads.Marking) && ChildThreads.areSystems(time)) {
            OwnedThreads.ask(this, this::owns);
        }
    }

    private void watch(ServiceChild<?> service) {
        service.whenStopFails(why -> tell(() -> listener.broken(why)));
        service.whenDying(why -> {
            if (service.isComponent() && why != null) {
                tell(() -> listener.dying(why));
            }
            watchEnd(service, why);
        });
    }

    /** The permit of the child that the current thread is starting. A tree passes it on to its own children. */
    static StartPermit currentPermit() {
        ChildRun run = STARTS.get();
        return run == null ? StartPermit.ALWAYS : run.permit;
    }

    /** Listens to each stage separately, since the child may be running even if one of its methods throws. */
    private void listen(Child started) {
        AtomicReference<@Nullable CompletionStage<Exit>> ended = new AtomicReference<>();
        listen("ended()", () -> ended.set(Objects.requireNonNull(started.ended(), "no stage")));
        listen("stuck()", () -> started.stuck().whenComplete((_, broken) -> tell("stuck()", broken, listener::stuck)));
        listen(
                "started()",
                () -> started.started().whenComplete((_, broken) -> tell("started()", broken, listener::started)));
        CompletionStage<Exit> end = ended.get();
        if (end != null) { // last, so that a child that has already ended reports its start first
            listen(
                    "ended()",
                    () -> end.whenComplete((exit, broken) ->
                            Exit.of(exit, broken).ifPresentOrElse(this::end, () -> broken("ended()", broken))));
        }
    }

    private void listen(String method, Runnable listening) {
        try {
            listening.run();
        } catch (Throwable t) {
            broken(method, t);
        }
    }

    private void tell(String method, @Nullable Throwable broken, Runnable news) {
        if (broken == null) {
            tell(news);
        } else {
            broken(method, broken);
        }
    }

    private void broken(String method, @Nullable Throwable why) {
        tell(() -> listener.broken(new IllegalStateException(
                "The child " + spec.id() + " is killed, because its " + method + " failed and it can't be supervised."
                        + " It counts as running until its ended() completes. Fix that method.",
                why)));
    }

    private synchronized void tell(Runnable news) {
        if (!over) {
            news.run();
        }
    }

    private synchronized void end(Exit exit) {
        if (!over) {
            over = true;
            OwnedThreads.forget(this);
            listener.ended(exit);
        }
    }

    /**
     * Interrupts a start that is under way. If the start still returns a child, that child runs until it is asked to
     * end.
     */
    public void callOff() {
        Time.Fork present;
        Thread thread;
        synchronized (this) {
            calledOff = true;
            present = child == null ? starter : null;
            thread = starting;
        }
        if (present != null) {
            present.interrupt();
        }
        if (thread != null) {
            JvmExit.ifCalledBy(thread, () -> exits(thread));
        }
    }

    /**
     * Handles a start that has called {@link System#exit}. That start never returns, so only the children that it has
     * started still have to end.
     */
    private void exits(Thread thread) {
        List<Child> left;
        synchronized (this) {
            if (starting != thread) {
                return;
            }
            starting = null;
            left = present();
        }
        follow(new LeftByStart(left, Exit.stopped()));
    }

    /** Asks the child to end, as {@link Child#stop} does; calls off its start. */
    public void stop(StopReason why, long killAt) {
        ask("-stop", present -> present.stop(why, killAt));
    }

    /** Kills the child, or calls off its start. */
    public void kill(StopReason why) {
        ask("-kill", present -> present.kill(why));
    }

    private void ask(String suffix, Consumer<Child> what) {
        Consumer<Child> order = present -> ask(present, suffix, what);
        Child present;
        synchronized (this) {
            asked = order;
            present = child;
        }
        callOff();
        if (present != null) {
            order.accept(present);
        }
    }

    private void ask(Child present, String suffix, Consumer<Child> what) {
        Runnable order = () -> {
            try {
                what.accept(present);
            } catch (Throwable t) {
                tell(() -> listener.notAsked(t));
            }
        };
        if (isPrompt(present)) {
            order.run(); // A new thread would get its turn late on a busy machine, or when a frozen process resumes.
            return;
        }
        try {
            time.fork(spec.id() + suffix, order);
        } catch (Throwable _) { // no thread is available
            order.run();
        }
    }

    private static boolean isPrompt(Child present) {
        try {
            return present.isPrompt();
        } catch (Throwable _) {
            return false;
        }
    }

    /** The object that was started, as {@link Child#startedService} gives it. */
    public Optional<Object> startedService() {
        Child present;
        synchronized (this) {
            present = child;
        }
        return present == null ? Optional.empty() : present.startedService();
    }

    /** Whether {@code thread} is starting this child, or a child in its tree that the start waits for. */
    boolean isStartedBy(Thread thread) {
        return isStarting(thread)
                || present().stream()
                        .anyMatch(one -> one instanceof SupervisorRunner tree
                                && !tree.up().isDone()
                                && tree.isStartedBy(thread));
    }

    private synchronized boolean isStarting(Thread thread) {
        return thread == starting;
    }

    /** Returns the child, or the children that its start has announced so far. */
    private synchronized List<Child> present() {
        return child != null ? List.of(child) : List.copyOf(announced);
    }

    /** Whether {@code thread} belongs to the child. Such a thread must not wait for the child to end. */
    public boolean owns(Thread thread) {
        try {
            boolean owns = isStarting(thread);
            for (Child one : present()) {
                owns = owns || one.owns(thread);
            }
            return owns;
        } catch (Throwable _) { // at worst, a child waits for itself until it is killed
            return false;
        }
    }
}
