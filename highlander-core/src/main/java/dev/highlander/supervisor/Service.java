package dev.highlander.supervisor;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Something that is started, works on threads of its own, and is stopped later. If its stop waits for work, such as a handler in a
 * slow call, use a {@link ManagedComponent} instead: that stop is never interrupted, and has more than 3 s after a lost key.
 *
 * @param <S> the object that {@link #start} returns
 */
public interface Service<S> {
    /** Starts the service, and returns when it works. May block, and is interrupted when the start is called off. */
    S start() throws Exception;

    /**
     * Stops the service. May block, and is interrupted when the grace runs out. When this method returns or throws,
     * nothing of the service may run any more, because another node may then start it. If the method throws after the
     * interrupt, however, the child counts as stuck.
     */
    void stop(S started, StopReason why) throws Exception;

    /**
     * Completes when the service dies by itself: normally, or with the cause of its death. By default, a service counts
     * as alive until it is stopped.
     */
    default CompletionStage<?> ended(S started) {
        return new CompletableFuture<>();
    }
}
