package dev.highlander.cli.run;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Exit.Kind;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A command with {@code --time-limit}. At the limit it gets an orderly stop, and counts as failed when it has ended. */
final class TimedChild extends DelegatingChild {
    static final class TimedOutException extends Exception {
        private static final long serialVersionUID = 1;

        TimedOutException(String message) {
            super(message, null, false, false);
        }
    }

    /** A killed process takes a while to end on a busy machine. */
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

    /** Completes with true at the limit, and with false if the command ends or is stopped before. */
    private final CompletableFuture<Boolean> late = new CompletableFuture<>();

    private final CompletionStage<Exit> ended;

    /**
     * Wraps a command that has just started.
     *
     * @param news receives messages for the user
     */
    TimedChild(Child command, String name, Duration limit, Duration grace, Consumer<String> news) {
        super(command);
        String ofLimit = " its time limit of " + DurationText.of(limit);
        ended = command.ended().thenApply(exit -> {
            late.complete(false);
            return late.join() && exit.kind() == Kind.STOPPED
                    ? Exit.failed(new TimedOutException(name + " was stopped at" + ofLimit))
                            .withStatus(ExitStatus.TIMED_OUT)
                    : exit;
        });
        var _ = late.completeOnTimeout(true, limit.toNanos(), TimeUnit.NANOSECONDS)
                .thenAccept(isLate -> {
                    if (isLate) {
                        news.accept(name + " has reached" + ofLimit + ": stopping it");
                        stopWithin(grace);
                        ifRunningAfter(
                                grace.plus(KILL_TIMEOUT),
                                () -> news.accept(
                                        name + " was killed and has not ended. The key is kept until it does."));
                    }
                });
    }

    @Override
    public CompletionStage<Exit> ended() {
        return ended;
    }

    @Override
    void beforeStop(StopReason why) {
        late.complete(false);
    }
}
