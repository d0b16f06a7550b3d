package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.CommandFailedException;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A command that runs. */
public final class CommandChild implements Child {
    private static final Duration POLL = Duration.ofMillis(5);

    private final String name;
    private final Process process;
    private final CompletableFuture<Exit> ended = new CompletableFuture<>();
    /** Held during a search for descendants, so that the command does not count as ended meanwhile. */
    private final Object search = new Object();
    /** The process and the descendants that have been found, parents first. */
    private volatile List<ProcessHandle> family;

    private volatile boolean asked;

    /** {@code threads} makes the thread that waits for the end. If that thread can't start, this kills the command and throws. */
    public CommandChild(String name, Process process, ThreadFactory threads) {
        this.name = name;
        this.process = process;
        this.family = List.of(process.toHandle());
        try {
            threads.newThread(this::awaitEnd).start();
        } catch (Throwable t) {
            signal(ProcessHandle::destroyForcibly);
            awaitEnd();
            throw t;
        }
    }

    /** Does not use {@code onExit()}, because that answers on the common pool, which the application may occupy. */
    private void awaitEnd() {
        boolean interrupted = false;
        while (process.isAlive() || !allGone()) {
            try {
                if (process.isAlive()) {
                    process.waitFor();
                } else {
                    Thread.sleep(POLL);
                }
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        ended.complete(outcome(process.exitValue()));
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether all descendants have ended. Their list can grow, because a kill looks for descendants again. */
    private boolean allGone() {
        synchronized (search) {
            for (ProcessHandle known : family) {
                if (known.isAlive() && !ProcessList.isZombie(known)) {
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
