package dev.highlander.internal.supervisor;

import dev.highlander.internal.thread.Interrupts;
import dev.highlander.internal.thread.OwnedThreads;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildRun;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.supervisor.Task;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** Runs a task on a thread of its own, and interrupts that thread to stop it. */
public final class TaskChild implements Child, OwnedThreads.Marking {
    private static final Set<Thread> KILLED = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<Exit> ended = new CompletableFuture<>();
    private final @Nullable TreeScope scope = TreeScope.current();
    private final Thread thread;
    private volatile boolean asked;

    private TaskChild(Task task, ThreadFactory threads) {
        thread = ChildThreads.make(threads, () -> ended.complete(outcome(task)));
    }

    static Child start(Task task, ThreadFactory threads) {
        TaskChild child = new TaskChild(task, threads);
        ChildRun.announce(child);
        OwnedThreads.mark(child.thread); // a factory may run code of its own before the task
        try {
            child.thread.start();
        } catch (Throwable t) { // no thread is available, so nothing of the child runs
            OwnedThreads.unmark(child.thread);
            child.ended.complete(Exit.notStarted(t));
            throw t;
        }
        return child;
    }

    /** Whether {@code thread} still runs a task whose grace is over. In a tree, that is so before the whole tree is killed. */
    public static boolean isKilled(Thread thread) {
        return KILLED.contains(thread);
    }

    private Exit outcome(Task task) {
        try {
            if (scope == null) {
                task.run();
            } else {
                scope.run(task);
            }
            return asked ? Exit.stopped() : Exit.completed();
        } catch (Throwable t) {
            if (!asked) {
                return Exit.failed(t);
            }
            return t instanceof InterruptedException
                    ? Exit.stopped()
                    : Exit.stopped().because(t);
        } finally {
            OwnedThreads.unmark(thread);
        }
    }

    @Override
    public CompletionStage<Exit> ended() {
        return ended.minimalCompletionStage(); // so that callers can't complete it
    }

    @Override
    public void stop(StopReason why, long killBy) {
        interrupt();
    }

    /** A thread can't be killed. It is interrupted once more, in case the task swallowed the first interrupt. */
    @Override
    public void kill(StopReason why) {
        KILLED.add(thread);
        var _ = ended.thenRun(() -> KILLED.remove(thread));
        interrupt();
    }

    private void interrupt() {
        asked = true;
        try {
            if (scope != null) {
                scope.listener().interrupting(thread);
            }
        } finally {
            Interrupts.send(thread);
        }
        JvmExit.ifCalledBy(thread, () -> ended.complete(Exit.stopped()));
    }

    @Override
    public boolean owns(Thread other) {
        return other == thread;
    }

    @Override
    public boolean isPrompt() {
        return true;
    }
}
