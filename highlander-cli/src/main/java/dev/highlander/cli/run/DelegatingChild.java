package dev.highlander.cli.run;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildInfo;
import dev.highlander.supervisor.StopReason;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Base class for wrappers that change when a command counts as started or as ended. All other calls go to the command. */
abstract class DelegatingChild implements Child {
    final Child command;

    DelegatingChild(Child command) {
        this.command = command;
    }

    @Override
    public CompletionStage<?> stuck() {
        return command.stuck();
    }

    @Override
    public void stop(StopReason why, long killBy) {
        command.stop(why, killBy);
    }

    @Override
    public void kill(StopReason why) {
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
