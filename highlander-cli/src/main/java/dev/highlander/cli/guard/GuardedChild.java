package dev.highlander.cli.guard;

import dev.highlander.cli.run.SignalForwarder;
import dev.highlander.cli.run.SignalForwarder.StopSignal;
import dev.highlander.cli.run.Signals;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.CommandFailedException;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.DurationText;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A running command, with all processes that it has started. It has ended when none of them is left. */
final class GuardedChild implements Child, SignalForwarder.Target {
    /** Called when the guard has died, or has killed the command. */
    @FunctionalInterface
    interface Alarm {
        void raise(String what, boolean stopping);
    }

    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    private static final long POLL_NANOS = 10_000_000L;
    private static final long BACKGROUND_POLL_NANOS = 200_000_000L;

    private final ProcessTree tree;
    private final Guard guard;
    private final Deadline deadline;
    private final long graceNanos;
    private final StopMethod stopMethod;
    private final Alarm alarm;
    private final Consumer<String> news;
    private final CompletableFuture<Exit> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final CompletableFuture<Void> firstEnded = new CompletableFuture<>();
    private final AtomicBoolean hasSentTermToFirst = new AtomicBoolean();
    private volatile StopSignal stopSignal = StopSignal.TERM;
    /** Completes like {@link Guard#failed}, so the alarm is raised only once. */
    private final CompletableFuture<String> failure = new CompletableFuture<>();

    private volatile boolean killed;
    private volatile boolean hasKilledBackground;
    private volatile long killBy = Long.MAX_VALUE;
    /** Whether the key was lost during the stop, which shortens the grace. */
    private volatile boolean cutShort;

    /**
     * @param news receives a message for the user that says why a process was killed
     * @param whenDetached gets the command's exit if its background work goes on; null to stop that work
     */
    GuardedChild(
            ProcessTree tree,
            Guard guard,
            Deadline deadline,
            Duration grace,
            StopMethod stopMethod,
            Alarm alarm,
            Consumer<String> news,
            @Nullable Consumer<Exit> whenDetached) {
        this.tree = tree;
        this.guard = guard;
        this.deadline = deadline;
        this.graceNanos = grace.toNanos();
        this.stopMethod = stopMethod;
        this.alarm = alarm;
        this.news = news;
        var _ = failure.thenAccept(this::raise);
        guard.failed().thenAccept(failure::complete);
        // Start now: when the command ends, no thread may be available.
        thread("rest", () -> awaitRest(whenDetached));
        if (!guard.isShared()) {
            thread("deadline", this::tellDeadlines);
        }
    }

    private void thread(String what, Runnable work) {
        Time.system().fork(tree.name() + "-" + what, work);
    }

    private void raise(String what) {
        Runnable work = () -> {
            boolean stops = stopping.isDone();
            if (guard.isWatched() || (guard.isShared() && !what.equals(Guard.KILLED))) {
                killAll(); // other nodes may already assume that the command is dead
            }
            alarm.raise(what, stops);
        };
        beside("alarm", work);
    }

    private void beside(String what, Runnable work) {
        try {
            thread(what, work);
        } catch (OutOfMemoryError _) { // no thread is available
            work.run();
        }
    }

    /** The commands of an agent are stopped by one thread. They can share a search only if that thread does not wait for it. */
    private void searching(Runnable signalling) {
        if (guard.isShared()) {
            beside("stop", signalling);
        } else {
            signalling.run();
        }
    }

    private void tellDeadlines() {
        tree.recordProcesses();
        deadline.tellUntil(gone::isDone, () -> {
            killIfLate();
            tree.recordProcesses();
        });
    }

    /**
     * Kills the command at the deadline, as the guard does. If this process and the guard were both frozen, the first to resume
     * kills the command.
     */
    private void killIfLate() {
        if (!killed && deadline.hasPassed()) {
            killAll();
            failure.complete(Guard.EXPIRED); // "done" may reach the guard before it reports the expiry
        }
    }

    /** Waits for the command, then for the processes that it has left behind. They are killed a grace after their stop. */
    private void awaitRest(@Nullable Consumer<Exit> whenDetached) {
        awaitCommand();
        guard.order("ended");
        boolean asked = stopping.isDone();
        firstEnded.complete(null);
        if (!asked && !tree.isGone()) {
            if (whenDetached == null || failure.isDone()) {
                stopBackground();
            } else {
                whenDetached.accept(outcome(tree.process().exitValue()));
                awaitBackground();
            }
        }
        long killAtNanos = System.nanoTime() + graceNanos;
        while (!tree.isGone()) {
            if (killed || (!asked && System.nanoTime() - killAtNanos >= 0)) {
                tree.kill();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        gone.complete(null);
        guard.done();
        tree.close();
        int status = tree.process().exitValue();
        if (endedWithItsGuard()) {
            // The command did not end by itself. Report it as stopped, but only once the stop has been requested.
            var _ = stopping.thenRun(() -> ended.complete(Exit.stopped().withStatus(status)));
        } else {
            ended.complete(outcome(status));
        }
    }

    private void stopBackground() {
        Set<ProcessHandle> left = tree.rest();
        if (!left.isEmpty()) {
            hasKilledBackground = true;
            LOG.log(Level.INFO, "{0} has ended and left processes behind: {1}", tree.name(), pids(left));
            news.accept(tree.name() + " ended and left "
                    + (left.size() == 1 ? "a process" : left.size() + " processes")
                    + " in the background, which highlander stops now. Run " + tree.name() + " in the foreground.");
        }
        tree.ask(ProcessHandle::destroy);
    }

    /** Returns when the background work has ended, or has to end. */
    private void awaitBackground() {
        Thread waiter = Thread.currentThread();
        CompletableFuture<?> mustEnd = CompletableFuture.anyOf(stopping, failure);
        var _ = mustEnd.thenRun(() -> LockSupport.unpark(waiter));
        while (!mustEnd.isDone() && !tree.isGone()) {
            LockSupport.parkNanos(BACKGROUND_POLL_NANOS);
        }
        if (mustEnd.isDone()) {
            news.accept("stopping the background work of " + tree.name() + ", because this node gives up the key");
        }
    }

    /** Blocks instead of using {@code onExit}, which needs a new thread when the command ends. None may be available then. */
    private void awaitCommand() {
        while (true) {
            try {
                tree.process().waitFor();
                return;
            } catch (InterruptedException _) {
                // Keep waiting: no other thread cleans up after the command.
            }
        }
    }

    private boolean endedWithItsGuard() {
        String how = failure.getNow("");
        return how.equals(Guard.EXPIRED)
                || how.equals(Guard.EVICTED)
                || (how.equals(Guard.KILLED) && guard.isWatched());
    }

    private static String pids(Set<ProcessHandle> processes) {
        return String.join(
                " ", processes.stream().map(one -> Long.toString(one.pid())).toList());
    }

    private Exit outcome(int status) {
        Exit exit = stopping.isDone()
                ? Exit.stopped()
                : status == 0 ? Exit.completed() : Exit.failed(new CommandFailedException(tree.name(), status));
        return exit.withStatus(status);
    }

    @Override
    public CompletionStage<Exit> ended() {
        return ended;
    }

    @Override
    public void stopSignal(StopSignal signal) {
        stopSignal = signal;
    }

    @Override
    public void stop(StopReason why, long killBy) {
        if (stopMethod.onLoss().killsAtOnce(why)) {
            kill();
            return;
        }
        if (stopping.isDone() && killBy < this.killBy) {
            cutShort = true;
        }
        this.killBy = killBy;
        stopping.complete(null);
        StopSignal signal = stopSignal;
        if (signal == StopSignal.TERM) {
            searching(this::sendTerm);
            return;
        }
        if (signal == StopSignal.INT) {
            Signals.send("INT", stopMethod.termTo() == TermTo.FIRST ? tree::askFirst : tree::ask);
        }
        // Send TERM later, because some processes ignore INT, such as a shell's background jobs.
        thread("term", () -> {
            long timeoutNanos = Math.min(graceNanos / 2, TimeUnit.SECONDS.toNanos(2));
            LockSupport.parkNanos(timeoutNanos / 4);
            if (!gone.isDone()) {
                news.accept(tree.name()
                        + " still runs after the interrupt. It will get SIGTERM soon; a second interrupt kills it");
            }
            LockSupport.parkNanos(timeoutNanos - timeoutNanos / 4);
            if (!gone.isDone()) {
                sendTerm();
            }
        });
    }

    /** A lost key repeats a stop. The first process gets no second TERM then, because many workers give up their tasks at that. */
    private void sendTerm() {
        if (stopMethod.termTo() == TermTo.ALL) {
            tree.ask(ProcessHandle::destroy);
        } else if (!hasSentTermToFirst.getAndSet(true)) {
            tree.askFirst(ProcessHandle::destroy);
            var _ = firstEnded.thenRun(() -> {
                if (!killed) { // or the search would delay the kill
                    tree.ask(ProcessHandle::destroy);
                }
            });
        }
    }

    @Override
    public void kill(StopReason why) {
        if (stopping.isDone() && !killed && !gone.isDone()) {
            news.accept(tree.name() + " did not end within "
                    + (cutShort || why == StopReason.LOST || why == StopReason.CONFLICT
                            ? "the time that is left when a key is lost"
                            : "its grace of " + DurationText.of(Duration.ofNanos(graceNanos)))
                    + ": killing it");
        }
        kill();
    }

    /**
     * Leaves the remaining processes to {@link #awaitRest} if the command is already dead. A second scan of all processes would
     * only delay that method.
     */
    private void killAll() {
        killed = true;
        if (tree.process().isAlive()) {
            searching(tree::kill);
        }
    }

    /** Signals only the command's own program, which knows what the signal means. */
    @Override
    public void forward(String signal) {
        Signals.send(signal, how -> tree.command().ifPresent(how));
    }

    @Override
    public void kill() {
        stopping.complete(null);
        killAll();
    }

    boolean hasKilledBackground() {
        return hasKilledBackground;
    }

    boolean isGone() {
        return gone.isDone();
    }
}
