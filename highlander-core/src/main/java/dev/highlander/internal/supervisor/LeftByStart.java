package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The children that a failed start has left running.
 *
 * @param exit the failure of the start, which is reported when all these children have ended
 */
public record LeftByStart(List<Child> left, Exit exit) implements Child {
    @Override
    public CompletionStage<Exit> ended() {
        return CompletableFuture.allOf(left.stream()
                        .map(child -> child.ended().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> exit);
    }

    /** Never completes, because the start has failed. */
    @Override
    public CompletionStage<?> started() {
        return new CompletableFuture<>();
    }

    @Override
    public void stop(StopReason why, long killBy) {
        left.forEach(child -> child.stop(why, killBy));
    }

    @Override
    public void kill(StopReason why) {
        left.forEach(child -> child.kill(why));
    }

    @Override
    public boolean owns(Thread thread) {
        return left.stream().anyMatch(child -> child.owns(thread));
    }

    @Override
    public boolean isPrompt() {
        return left.stream().allMatch(Child::isPrompt);
    }
}
