package dev.highlander.cli.run;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildInfo;
import dev.highlander.supervisor.StopReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Base class for wrappers that change when a command counts as started or as ended. All other calls go to the command. */
abstract class DelegatingChild implements Child {
    final Child command;

    DelegatingChild(Child command) {
        this.command = command;
    }

    /** Stops the command on the wrapper's own account, and kills it after the grace. */
    final void stopWithin(Duration grace) {
        command.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        ifRunningAfter(grace, () -> command.kill(StopReason.SHUTDOWN));
    }

    final void ifRunningAfter(Duration time, Runnable work) {
        CompletableFuture.delayedExecutor(time.toNanos(), TimeUnit.NANOSECONDS).execute(() -> {
            if (!command.ended().toCompletableFuture().isDone()) {
                work.run();
            }
        });
    }

    @Override
    public CompletionStage<?> stuck() {
        return command.stuck();
    }

    /** Called before a stop or a kill is passed on to the command. */
    abstract void beforeStop(StopReason why);

    @Override
    public final void stop(StopReason why, long killBy) {
        beforeStop(why);
        command.stop(why, killBy);
    }

    @Override
    public void kill(StopReason why) {
        beforeStop(why);
        command.kill(why);
    }

    @Override
    public List<ChildInfo> children() {
        return command.children();
    }

    @Override
    public boolean owns(Thread thread) {
        return command.owns(thread);
    }

    @Override
    public boolean isPrompt() {
        return command.isPrompt();
    }
}
