package dev.highlander.supervisor;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A running child. All methods may be called from any thread, in any state, and more than once.
 *
 * <p>If {@link #ended}, {@link #started} or {@link #stuck} throws, or one of their stages completes exceptionally, the
 * child can't be supervised. It is killed, and counts as running until {@link #ended} completes.
 */
public interface Child {
    /**
     * Completes when nothing of the child runs any more. An exceptional completion counts as the cause of the child's
     * death. {@link java.util.concurrent.CancellationException} and {@link java.util.concurrent.TimeoutException} do
     * not count: they only show that a caller stopped waiting.
     */
    CompletionStage<Exit> ended();

    /**
     * Completes normally when the child has come up, and never if it ends before. Override this if the recipe returns
     * the child before it is up, as a tree's recipe does. Such a child can be asked to end while it comes up.
     */
    default CompletionStage<?> started() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Completes normally when the child was asked to end, and only its own stuck children are left. The child ends when
     * they have ended.
     */
    default CompletionStage<?> stuck() {
        return new CompletableFuture<>();
    }

    /**
     * Asks the child to end; {@link #ended()} tells when it has. If this throws, the child is killed at once.
     *
     * @param killBy the time at which {@link #kill} will be called, in nanoseconds of the starter's clock;
     *     {@link Long#MAX_VALUE} for never. A child with children of its own shares the time among them
     */
    void stop(StopReason why, long killBy);

    /** Ends the child by force. */
    void kill(StopReason why);

    /** The children of this child, in the order of starting. */
    default List<ChildInfo> children() {
        return List.of();
    }

    /** The object that was started, for a child that is a service. Callers in this process can find it. */
    default Optional<Object> startedService() {
        return Optional.empty();
    }

    /** Whether {@code thread} belongs to the child. Such a thread must not wait for the child to end. */
    default boolean owns(Thread thread) {
        return false;
    }

    /**
     * Whether {@link #stop} and {@link #kill} always return at once. If so, the thread that watches deadlines calls
     * them itself. Otherwise each call gets a thread of its own.
     */
    default boolean isPrompt() {
        return false;
    }
}
