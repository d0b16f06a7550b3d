package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.StopReason;
import java.util.concurrent.Callable;

/** A service that a factory starts and {@code close()} stops. */
public record CloseableService(Callable<? extends AutoCloseable> factory) implements Service<AutoCloseable> {
    @Override
    public AutoCloseable start() throws Exception {
        AutoCloseable started = factory.call();
        if (started == null) {
            throw new IllegalStateException(
                    "The factory returned null. Return the object that Highlander should close when the service stops.");
        }
        return started;
    }

    @Override
    public void stop(AutoCloseable started, StopReason why) throws Exception {
        started.close();
    }
}
