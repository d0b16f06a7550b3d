package dev.highlander.cli.run;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A command that counts as started when it is ready. If it is not ready in time, it gets an orderly stop and counts as failed.
 */
final class ReadyChild extends DelegatingChild {
    static final class NotReadyException extends Exception {
        private static final long serialVersionUID = 1;

        NotReadyException(String message) {
            super(message, null, false, false);
        }
    }

    private final String name;
    private final Duration limit;
    private final Duration grace;
    /** Completes with true when the command is ready, and with false when it never will be. */
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletionStage<Exit> ended;
    private volatile boolean late;

    /**
     * Wraps a running command.
     *
     * @param limit how long the command may take to get ready; zero for no limit
     * @param grace how long the command may take to stop after that limit
     */
    ReadyChild(Child command, String name, Readiness readiness, Duration limit, Duration grace) {
        super(command);
        this.name = name;
        this.limit = limit;
        this.grace = grace;
        this.ended = command.ended().thenApply(this::outcome);
        var _ = ready.thenAccept(is -> {
            if (is) {
                started.complete(null);
            }
        });
        readiness.await(name, ready);
        if (!limit.isZero()) {
            ifRunningAfter(limit, this::giveUp);
        }
    }

    private Exit outcome(Exit exit) {
        ready.complete(false);
        return late ? Exit.failed(new NotReadyException(message())).withStatus(ExitStatus.TIMED_OUT) : exit;
    }

    private String message() {
        return name + " was not ready within " + DurationText.of(limit) + ", so it was stopped";
    }

    private void giveUp() {
        if (ready.complete(false)) {
            late = true;
            stopWithin(grace);
        }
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
    void beforeStop(StopReason why) {
        ready.complete(false);
    }
}
