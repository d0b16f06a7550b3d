package dev.highlander.cli.run;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A command with extra work after its start and after its end. The command counts as started, or as ended, when that work is
 * done. After a kill, the work gets a few seconds. After a loss of the key, the end is reported without waiting for the work,
 * since the command itself is dead.
 */
final class FollowedChild extends DelegatingChild {
    /** The work after a command's start and after its end. The stages always complete, and never exceptionally. */
    interface Follower {
        /** The command has come up. */
        default CompletionStage<?> started() {
            return CompletableFuture.completedFuture(null);
        }

        /** The command has ended. {@code asked} is the reason of the stop, if it was stopped. */
        CompletionStage<?> ended(Exit exit, Optional<StopReason> asked);
    }

    private static final long SECONDS_AFTER_KILL = 5;

    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Exit> ended = new CompletableFuture<>();
    /** Completes when the end of the command no longer waits for the follower. */
    private final CompletableFuture<Void> timeIsUp = new CompletableFuture<>();

    private volatile @Nullable StopReason asked;

    FollowedChild(Child command, Follower follower) {
        super(command);
        command.started().thenCompose(_ -> follower.started()).thenRun(() -> {
            if (!command.ended().toCompletableFuture().isDone()) {
                started.complete(null);
            }
        });
        command.ended().whenComplete((exit, thrown) -> {
            if (thrown != null) {
                ended.completeExceptionally(thrown);
            } else {
                // Composed, so that a follower that throws does not block the end.
                var followed = CompletableFuture.completedFuture(exit)
                        .thenCompose(end -> follower.ended(end, Optional.ofNullable(asked)));
                var _ = CompletableFuture.anyOf(followed, timeIsUp).whenComplete((_, _) -> ended.complete(exit));
            }
        });
    }

    @Override
    public CompletionStage<Exit> ended() {
        return ended;
    }

    @Override
    public CompletionStage<?> started() {
        return started;
    }

    @Override
    public void kill(StopReason why) {
        super.kill(why);
        command.ended()
                .thenRunAsync(
                        () -> timeIsUp.complete(null),
                        CompletableFuture.delayedExecutor(SECONDS_AFTER_KILL, TimeUnit.SECONDS));
    }

    @Override
    void beforeStop(StopReason why) {
        asked = why;
        if (why == StopReason.LOST || why == StopReason.CONFLICT) {
            timeIsUp.complete(null); // another node may start the command soon
        }
    }
}
