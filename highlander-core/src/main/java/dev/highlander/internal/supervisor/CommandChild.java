package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.CommandFailedException;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A command that runs. */
public final class CommandChild implements Child {
    private static final long POLL_NANOS = 5_000_000L;

    private final String name;
    private final Process process;
    private final ThreadFactory threads;
    private final CompletableFuture<Exit> ended = new CompletableFuture<>();
    /** Held during a search for descendants, so that the command does not count as ended meanwhile. */
    private final Object search = new Object();
    /** The process and the descendants that have been found, parents first. */
    private volatile List<ProcessHandle> family;

    private volatile boolean asked;

    /** {@code threads} makes the thread that waits for descendants. */
    public CommandChild(String name, Process process, ThreadFactory threads) {
        this.name = name;
        this.process = process;
        this.threads = threads;
        this.family = List.of(process.toHandle());
        var _ = process.onExit().thenAccept(gone -> awaitDescendants());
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
     * Whether all descendants have ended. Their list can grow, because a kill looks for descendants again. In a container,
     * the first process inherits orphans, and {@code isAlive()} stays true for them. Only {@code onExit()} shows that
     * they have ended.
     */
    private boolean allGone(Map<ProcessHandle, CompletableFuture<ProcessHandle>> exits) {
        synchronized (search) {
            for (ProcessHandle known : family) {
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
        synchronized (search) {
            if (family.size() == 1) { // for a single process, the JDK's own search is faster
                family = Stream.concat(family.stream(), process.descendants()).toList();
            } else {
                findDescendants(new ProcessList());
            }
        }
        family.forEach(how);
    }

    void findDescendants(ProcessList processes) {
        synchronized (search) {
            family = processes.withDescendants(family);
        }
    }

    /** Needs no list of all processes, which takes too long on an overloaded machine. */
    void killWithoutList() {
        try {
            Deque<ProcessHandle> left = new ArrayDeque<>(family);
            while (!left.isEmpty()) {
                ProcessHandle next = left.remove();
                left.addAll(ProcessList.childrenOf(next));
                next.destroyForcibly();
            }
        } finally {
            killKnown(); // a search may have found more meanwhile
        }
    }

    void killKnown() {
        for (ProcessHandle known : family) {
            known.destroyForcibly();
        }
    }

    public void closeInput() throws IOException {
        process.getOutputStream().close();
    }
}
