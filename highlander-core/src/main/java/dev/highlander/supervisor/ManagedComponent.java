package dev.highlander.supervisor;

import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * Something with threads of its own, such as a consumer or a scheduler, that Highlander starts once and stops once.
 * {@link ChildSpec#component(String, Callable)} makes a new one for each start.
 */
public interface ManagedComponent {
    /** Makes a component that counts as alive until it is stopped. */
    static ManagedComponent of(Task start, Task stop) {
        return of(start, stop, () -> true);
    }

    /** Makes a component from the code of its three methods. */
    static ManagedComponent of(Task start, Task stop, Callable<Boolean> isAlive) {
        Objects.requireNonNull(start, "start");
        Objects.requireNonNull(stop, "stop");
        Objects.requireNonNull(isAlive, "isAlive");
        return new ManagedComponent() {
            @Override
            public void start() throws Exception {
                start.run();
            }

            @Override
            public void stop() throws Exception {
                stop.run();
            }

            @Override
            public boolean isAlive() throws Exception {
                return isAlive.call();
            }
        };
    }

    /** Starts the work on other threads, and returns. It is interrupted if the start is called off. */
    void start() throws Exception;

    /**
     * Stops the work, and <b>returns only when all of it has ended,</b> because another node may start then. It is never interrupted. It is
     * called after {@link #start} has returned or thrown, and also after the component has died.
     *
     * <p>If this method throws after a successful start, the work may still run. The component then counts as stuck, and keeps its key until
     * the process ends. If the key is lost, the JVM is halted. So catch each exception that leaves nothing running, such as one for a
     * connection that is already closed, or a database that is away.
     */
    void stop() throws Exception;

    /**
     * Whether the component still works. Highlander asks once a second after the start, so answer at once. After false, an exception or a
     * minute without an answer, it stops the component, and restarts it like a task that has failed.
     */
    default boolean isAlive() throws Exception {
        return true;
    }
}
