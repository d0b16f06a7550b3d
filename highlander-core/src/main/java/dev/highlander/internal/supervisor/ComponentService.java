package dev.highlander.internal.supervisor;

import dev.highlander.internal.log.LastingLog;
import dev.highlander.supervisor.ManagedComponent;
import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Lets a {@link ServiceChild} run a component, and checks that the component is alive. */
final class ComponentService implements Service<ManagedComponent> {
    private static final long CHECK_INTERVAL_NANOS = 1_000_000_000L;
    private static final int MAX_UNANSWERED_SECONDS = 60;
    private static final int MAX_REAL_SECONDS_IN_TESTS = 5;
    private static final System.Logger LOG = LastingLog.named("dev.highlander.supervisor");

    private final String id;
    private final ManagedComponent component;
    private final Time time;
    private final CompletableFuture<Void> deathFuture = new CompletableFuture<>();
    private volatile boolean hasStarted;
    private volatile long aliveAt = WorkProbe.NOT_AT_WORK;
    private volatile Future<?> latestCheck = CompletableFuture.completedFuture(null);
    private volatile @Nullable Agenda checkTimer;

    /** Keeps its thread, because a JVM starts one thread at a time. A new one for each check would delay the stops on a busy machine. */
    private final ExecutorService checkExecutor;

    /** Counts intervals instead of time, so that a freeze of the process kills no component. */
    private final AtomicInteger unansweredSeconds = new AtomicInteger();

    ComponentService(String id, ManagedComponent component, Time time) {
        this.id = id;
        this.component = component;
        this.time = time;
        this.checkExecutor = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                ChildThreads.of(time, id + "-check"),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Starts nothing: see {@link #startComponent}. */
    @Override
    public ManagedComponent start() {
        return component;
    }

    void startComponent() throws Exception {
        component.start();
        hasStarted = true;
        aliveAt = time.nanos();
        Agenda agenda = time.agenda(id + "-watch");
        checkTimer = agenda;
        checkLater(agenda);
    }

    private void checkLater(Agenda agenda) {
        agenda.at(time.nanos() + CHECK_INTERVAL_NANOS, () -> {
            checkLater(agenda);
            int seconds = unansweredSeconds.getAndIncrement();
            if (seconds == 0) {
                latestCheck = checkExecutor.submit(this::check);
            } else if (seconds == MAX_UNANSWERED_SECONDS && !answersInRealTime()) {
                reportDeath("has not answered for " + seconds + " s");
            }
        });
    }

    /** A test's clock can pass a minute before the thread of the check has run at all. */
    private boolean answersInRealTime() {
        try {
            latestCheck.get(ChildThreads.areSystems(time) ? 0 : MAX_REAL_SECONDS_IN_TESTS, TimeUnit.SECONDS);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException _) {
            return false;
        }
    }

    /** When the latest successful check began, or else when the start returned. */
    long aliveAt() {
        return aliveAt;
    }

    private void check() {
        long began = time.nanos();
        try {
            if (component.isAlive()) {
                aliveAt = began;
                unansweredSeconds.set(0);
            } else {
                reportDeath("returned false");
            }
        } catch (Throwable t) {
            deathFuture.completeExceptionally(t);
        }
    }

    private void reportDeath(String why) {
        deathFuture.completeExceptionally(new DeadComponentException(
                "The component " + id + " counts as dead, because its check " + why + ".", null));
    }

    @Override
    public CompletionStage<?> ended(ManagedComponent started) {
        return deathFuture;
    }

    @Override
    public void stop(ManagedComponent started, StopReason why) throws Exception {
        Agenda agenda = checkTimer;
        if (agenda != null) {
            agenda.close();
            checkExecutor.shutdown();
        }
        try {
            component.stop();
        } catch (Throwable t) {
            if (hasStarted) {
                throw t;
            }
            LOG.log(
                    Level.WARNING,
                    "The stop of " + id + " has thrown after its start had failed. It counts as stopped, because many"
                            + " components refuse to stop what they have not started.",
                    t);
        }
    }
}
