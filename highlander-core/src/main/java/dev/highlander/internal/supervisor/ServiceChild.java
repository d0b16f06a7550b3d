package dev.highlander.internal.supervisor;

import dev.highlander.internal.thread.OwnedThreads;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildRun;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Time;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A service or a component that was started. A kill interrupts the stop of a service, but never that of a component.
 *
 * @param <S> the object that the start returned
 */
public final class ServiceChild<S> implements Child, OwnedThreads.Marking, WorkProbe {
    /** The child whose stop the current thread runs. */
    private static final ThreadLocal<@Nullable ServiceChild<?>> STOPS = new ThreadLocal<>();

    private final String id;
    private final Service<S> service;
    private final S started;
    private final ThreadFactory threads;
    private final StopDeadline deadline;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final CompletableFuture<Exit> ended = new CompletableFuture<>();
    private final CompletableFuture<StopFailedException> stopFailure = new CompletableFuture<>();
    private volatile @Nullable Consumer<@Nullable Throwable> whenDying;
    private volatile @Nullable Thread stopper;
    private volatile boolean killed;
    private volatile boolean hasDied;

    private ServiceChild(String id, Service<S> service, S started, Time time, ThreadFactory threads) {
        this.deadline = new StopDeadline(time);
        this.threads = threads;
        this.id = id;
        this.service = service;
        this.started = started;
    }

    static <S> Child start(String id, Service<S> service, Time time, ThreadFactory threads) throws Exception {
        ServiceChild<S> child = new ServiceChild<>(id, service, service.start(), time, threads);
        ChildRun.announce(child);
        TreeScope scope = TreeScope.current();
        if (scope != null) {
            scope.listener().follow(child, child.ended);
        }
        try {
            service.ended(child.started).whenComplete((_, died) -> child.died(died));
        } catch (Throwable t) {
            child.died(t); // the service has started, so it must be stopped
        }
        return child;
    }

    /**
     * Handles a service that has died by itself. It must still be stopped before the child counts as ended, since it
     * may have left something open.
     */
    private void died(@Nullable Throwable cause) {
        hasDied = true;
        boolean asked;
        synchronized (this) {
            asked = stopper != null;
            stop(StopReason.SHUTDOWN, cause == null ? Exit.completed() : Exit.failed(cause));
        }
        Consumer<@Nullable Throwable> watch = whenDying;
        if (!asked && watch != null) {
            watch.accept(cause);
        }
    }

    /** Calls {@code watch} with the cause if the service dies by itself, because its stop then needs a deadline. */
    public void whenDying(Consumer<@Nullable Throwable> watch) {
        whenDying = watch;
    }

    /** Calls {@code watch} if the stop fails in a way that proves no end. This child then never ends. */
    public void whenStopFails(Consumer<StopFailedException> watch) {
        var _ = stopFailure.thenAccept(watch);
    }

    /** Whether the current thread runs the stop of a component. */
    public static boolean isInStopOfComponent() {
        ServiceChild<?> child = STOPS.get();
        return child != null && child.isComponent();
    }

    /** Whether the current thread runs a stop whose grace is over. If that stop throws, its key is kept. */
    public static boolean isInKilledStop() {
        ServiceChild<?> child = STOPS.get();
        return child != null && child.isKilled();
    }

    /** Returns the deadline of the stop that the current thread runs. On any other thread, it begins now and never ends. */
    public static StopDeadline currentDeadline() {
        ServiceChild<?> child = STOPS.get();
        return child == null ? new StopDeadline(Time.system()) : child.deadline;
    }

    /** Takes the lock, so that the interrupt of a kill has arrived when this returns true. */
    private synchronized boolean isKilled() {
        return killed;
    }

    public boolean isComponent() {
        return service instanceof ComponentService;
    }

    WorkKind kind() {
        return isComponent() ? WorkKind.COMPONENT : WorkKind.SERVICE;
    }

    @Override
    public long workedAt() {
        if (hasDied) {
            return NOT_AT_WORK;
        }
        return service instanceof ComponentService component ? component.aliveAt() : NOW;
    }

    @Override
    public CompletionStage<Exit> ended() {
        return ended.minimalCompletionStage(); // so that callers can't complete it
    }

    @Override
    public void stop(StopReason why, long killBy) {
        deadline.update(why, killBy);
        stop(why, Exit.stopped());
    }

    private synchronized void stop(StopReason why, Exit exit) {
        if (stopper == null) {
            deadline.begin();
            Thread made = ChildThreads.make(threads, () -> {
                Thread.currentThread().setContextClassLoader(loader); // not the loader of the calling thread
                stopper = Thread.currentThread(); // owns() takes no lock, and the stop may ask it at once
                STOPS.set(this);
                try {
                    service.stop(started, why);
                    ended.complete(exit);
                } catch (Throwable t) {
                    stopThrew(t, exit);
                }
            });
            made.start(); // if this throws for lack of a thread, the kill tries again
            stopper = made;
            // Unlike a task, this child has threads that work on during the shutdown hooks, so an exit is no end.
            JvmExit.whenCalledBy(made, () -> stopFailure.complete(StopFailedException.calledSystemExit(id)));
        }
    }

    private void stopThrew(Throwable failure, Exit exit) {
        exit.cause().filter(cause -> !cause.equals(failure)).ifPresent(cause -> cause.addSuppressed(failure));
        if (isComponent()) {
            stopFailure.complete(StopFailedException.threw(id, failure));
        } else if (killed) {
            stopFailure.complete(StopFailedException.interrupted(id, failure));
        } else {
            ended.complete(exit.isFailure() ? exit : exit.because(failure));
        }
    }

    @Override
    public synchronized void kill(StopReason why) {
        deadline.expire(why);
        stop(why, Exit.stopped());
        killed = true;
        if (stopper != null && kind().isInterruptedByKill) {
            stopper.interrupt();
        }
    }

    @Override
    public Optional<Object> startedService() {
        return Optional.ofNullable(started);
    }

    @Override
    public boolean owns(Thread other) {
        return other == stopper;
    }

    @Override
    public boolean isPrompt() {
        return true;
    }
}
