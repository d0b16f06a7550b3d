package dev.highlander.internal.supervisor;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Start;
import dev.highlander.supervisor.Task;
import dev.highlander.time.Time;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * A recipe for tasks.
 *
 * @param threads makes the task's thread if the recipe is started without a spec
 */
public record TaskStart(String id, Task task, @Nullable ThreadFactory threads) implements Start {
    @Override
    public Child start() {
        return TaskChild.start(task, threads != null ? threads : Daemons.factory(id));
    }

    @Override
    public Child start(Time time) {
        return TaskChild.start(task, ChildThreads.of(time, id));
    }

    @Override
    public boolean diesWithProcess() {
        return true;
    }

    @Override
    public boolean isPrompt() {
        return true;
    }
}
