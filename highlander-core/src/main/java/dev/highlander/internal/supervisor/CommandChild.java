package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.CommandFailedException;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** A command that runs. */
public final class CommandChild implements Child {
    private static final long POLL_NANOS = 5_000_000L;

    private final String name;
    private final Process process;
    private final ThreadFactory threads;
    private final CompletableFuture<Exit> ended = new CompletableFuture<>();
    private final Set<ProcessHandle> descendants = new LinkedHashSet<>();
    private volatile boolean asked;

    /** {@code threads} makes the thread that waits for descendants. */
    public CommandChild(String name, Process process, ThreadFactory threads) {
        this.name = name;
        this.process = process;
        this.threads = threads;
        var unused = process.onExit().thenAccept(gone -> awaitDescendants());
    }

    private void awaitDescendants() {
        if (allGone(new HashMap<>())) {
            ended.complete(outcome(process.exitValue()));
            return;
        }
        try {
            threads.newThread(this::pollDescendants).start();
        } catch (Throwable t) { // no new thread is available, so wait on this one
            pollDescendants();
        }
    }

    /** Polls, because {@code onExit()} is slow to notice the end of a grandchild. */
    private void pollDescendants() {
        Map<ProcessHandle, CompletableFuture<ProcessHandle>> exits = new HashMap<>();
        while (!allGone(exits)) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        ended.complete(outcome(process.exitValue()));
    }

    /**
     * Whether all descendants have ended. The set can grow, because a kill looks for descendants again. In a container,
     * the first process inherits orphans, and {@code isAlive()} stays true for them. Only {@code onExit()} shows that
     * they have ended.
     */
    private boolean allGone(Map<ProcessHandle, CompletableFuture<ProcessHandle>> exits) {
        synchronized (descendants) {
            for (ProcessHandle known : descendants) {
                if (known.isAlive()
                        && !exits.computeIfAbsent(known, ProcessHandle::onExit).isDone()) {
                    return false;
                }
            }
            return true;
        }
    }

    private Exit outcome(int status) {
        Exit exit = asked
                ? Exit.stopped()
                : status == 0 ? Exit.completed() : Exit.failed(new CommandFailedException(name, status));
        return exit.withStatus(status);
    }

    @Override
    public CompletionStage<Exit> ended() {
        return ended.minimalCompletionStage(); // so that callers can't complete it
    }

    @Override
    public void stop(StopReason why, long killBy) {
        signal(ProcessHandle::destroy);
    }

    @Override
    public void kill(StopReason why) {
        signal(ProcessHandle::destroyForcibly);
    }

    /** Signals parents first, so that a shell does not start its next command when the present one dies. */
    private void signal(Consumer<ProcessHandle> how) {
        asked = true;
        Set<ProcessHandle> all;
        synchronized (descendants) {
            process.descendants().forEach(descendants::add);
            for (ProcessHandle known : Set.copyOf(descendants)) {
                known.descendants().forEach(descendants::add);
            }
            all = new LinkedHashSet<>(descendants);
        }
        how.accept(process.toHandle());
        all.forEach(how);
    }
}
