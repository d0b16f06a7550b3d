package dev.highlander.cli.run;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Stands for a command that {@code --once-per} leaves out. It never starts, and has ended without a failure. */
final class SkippedChild implements Child {
    /** Carries the reason for the user in the child's {@link Exit}. */
    static final class AlreadyDoneException extends Exception {
        private static final long serialVersionUID = 1;

        AlreadyDoneException(String message) {
            super(message, null, false, false);
        }
    }

    private final Exit exit;

    SkippedChild(String why) {
        exit = Exit.completed().because(new AlreadyDoneException(why)).withStatus(0);
    }

    @Override
    public CompletionStage<Exit> ended() {
        return CompletableFuture.completedFuture(exit);
    }

    @Override
    public CompletionStage<?> started() {
        return new CompletableFuture<>();
    }

    @Override
    public void stop(StopReason why, long killBy) {}

    @Override
    public void kill(StopReason why) {}
}
