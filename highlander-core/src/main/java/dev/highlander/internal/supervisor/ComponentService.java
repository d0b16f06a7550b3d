package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.ManagedComponent;
import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Lets a {@link ServiceChild} run a component, and checks that the component is alive. */
final class ComponentService implements Service<ManagedComponent> {
    private static final long CHECK_INTERVAL_NANOS = 1_000_000_000L;

    private final String id;
    private final ManagedComponent component;
    private final Time time;
    private final CompletableFuture<Void> death = new CompletableFuture<>();
    private volatile @Nullable Throwable startFailure;

    /** Each component has its own thread for checks, so one that blocks delays neither a stop nor another component. */
    private volatile @Nullable Agenda checks;

    ComponentService(String id, ManagedComponent component, Time time) {
        this.id = id;
        this.component = component;
        this.time = time;
    }

    /** Starts nothing: see {@link #beginWork}. */
    @Override
    public ManagedComponent start() {
        return component;
    }

    void beginWork() throws Exception {
        try {
            component.start();
        } catch (Throwable t) {
            startFailure = t;
            throw t;
        }
        Agenda agenda = time.agenda(id + "-check");
        checks = agenda;
        checkLater(agenda);
    }

    private void checkLater(Agenda agenda) {
        agenda.at(time.nanos() + CHECK_INTERVAL_NANOS, () -> {
            try {
                if (!component.isAlive()) {
                    throw new IllegalStateException("The component " + id + " has died: its check returned false.");
                }
                checkLater(agenda);
            } catch (Throwable t) {
                death.completeExceptionally(t);
            }
        });
    }

    @Override
    public CompletionStage<?> ended(ManagedComponent started) {
        return death;
    }

    @Override
    public void stop(ManagedComponent started, StopReason why) throws Exception {
        Agenda agenda = checks;
        if (agenda != null) {
            agenda.close();
        }
        try {
            component.stop();
        } catch (Throwable t) {
            Throwable failure = startFailure;
            if (failure == null) {
                throw t;
            }
            if (!failure.equals(t)) { // many components refuse to stop what they have not started
                failure.addSuppressed(t);
            }
        }
    }
}
