package dev.highlander.cli.guard;

import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.cli.run.Launch;
import dev.highlander.cli.run.SignalForwarder;
import dev.highlander.internal.crypto.Sha256;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command with a {@link Guard}. The command is started anew for each term, and so is the guard unless it listens. The command
 * shares the standard streams and the process group of this process, so it keeps the controlling terminal. The command's
 * descendants are found by its {@link Enclosure}, and by a cookie: a unique text in their environment.
 */
public final class GuardedCommand implements TermStart {
    private static final long POLL_NANOS = 10_000_000L;
    /** How long an earlier holder's guard gets to kill its command. It normally needs a fraction of this. */
    private static final long TIMEOUT_NANOS = 500_000_000L;
    /** Tells the cookies of this process from those of an earlier holder. */
    private static final String OWN = "-" + UUID.randomUUID().toString().substring(0, 8) + "-";

    private final Task task;
    private final StopMethod stopMethod;
    private final GuardSupply guards;
    private final String scope;
    private final Duration margin;
    private final Consumer<String> news;
    private final Object launch = new Object();
    private @Nullable GuardedChild latest;
    private volatile Runnable whenUnguarded = () -> {};

    /**
     * The command to run, and its settings.
     *
     * @param key the key that the command needs
     * @param scope distinguishes the key from other keys on this machine
     * @param sameMachine whether all holders are on this machine. An earlier holder may die before its guard has killed its
     *     command, so a start waits until that command is dead
     * @param lease determines when the guard kills
     * @param grace how long the processes that the command leaves behind may take to end
     * @param launch prepares the command's process
     */
    public record Task(Key key, String scope, boolean sameMachine, Lease lease, Duration grace, Launch launch) {
        /** The task of a node that has opened {@code locks} at {@code place}. */
        public static Task of(
                Key key, LockServiceClient place, Locks locks, Lease lease, Duration grace, Launch launch) {
            boolean sameMachine = locks.guarantee().lease().isEmpty();
            return new Task(key, place.scope(key, locks), sameMachine, lease, grace, launch);
        }
    }

    /** @param news receives a message for the user when the guard is killed or has killed the command */
    GuardedCommand(Task task, StopMethod stopMethod, GuardSupply guards, Consumer<String> news) {
        this.task = task;
        this.stopMethod = stopMethod;
        this.guards = guards;
        this.scope = Sha256.of(task.scope).substring(0, 16);
        this.margin = Duration.ofNanos(task.lease.margin());
        this.news = news;
    }

    /** Runs {@code stop} when the guard has failed. The singleton then steps down, but that lets a scheduled run go on. */
    public void whenUnguarded(Runnable stop) {
        whenUnguarded = stop;
    }

    /** The running command, if any. Waits for a start that is under way. */
    public Optional<SignalForwarder.Target> running() {
        synchronized (launch) {
            return latest == null || latest.isGone() ? Optional.empty() : Optional.of(latest);
        }
    }

    /** Whether the latest command has ended by itself and left processes behind, which were then stopped. */
    public boolean hasKilledBackground() {
        synchronized (launch) {
            return latest != null && latest.hasKilledBackground();
        }
    }

    @Override
    public Child start(Term term) throws IOException, InterruptedException {
        return start(term, Map.of(), null);
    }

    /**
     * Starts the command with further variables. Synchronized, because its starts never overlap.
     *
     * @param whenDetached gets the command's exit if it leaves processes in the background, which then go on until the child is
     *     stopped; null to stop them at once
     */
    public synchronized Child start(Term term, Map<String, String> variables, @Nullable Consumer<Exit> whenDetached)
            throws IOException, InterruptedException {
        if (task.sameMachine) {
            awaitEarlier();
        }
        String cookie = scope + OWN + UUID.randomUUID();
        ProcessBuilder builder = task.launch.prepare();
        Guard guard = isReserved(term) ? guards.nextForReserved() : guards.next();
        if (guard.isUnheardOf()) {
            callOff();
        }
        Deadline deadline;
        Enclosure enclosure;
        try {
            deadline = guard.deadline(term, margin);
            enclosure = guard.enclose(guards.enclosures(), cookie);
        } catch (IOException e) {
            guard.done();
            throw e;
        }
        Map<String, String> given = builder.environment();
        given.putAll(variables);
        given.put("HIGHLANDER_KEY", term.key().toString());
        given.put("HIGHLANDER_TOKEN", Long.toString(term.token()));
        given.put("HIGHLANDER_NODE", term.node());
        given.merge(MarkedProcesses.VARIABLE, cookie, (outer, own) -> outer + "," + own);
        synchronized (launch) {
            GuardedChild child = launch(builder, cookie, guard, enclosure, deadline, whenDetached);
            latest = child;
            return child;
        }
    }

    /** Only a reservation makes a key with a lease certain for longer than that lease. */
    private boolean isReserved(Term term) {
        return !task.sameMachine && term.remaining().compareTo(task.lease.length()) > 0;
    }

    /** Gives up this term without counting a failed start. The command can start in the next term. */
    private void callOff() throws InterruptedException {
        guardFailed(Guard.KILLED, false);
        while (true) {
            TimeUnit.DAYS.sleep(1); // until an interrupt cancels the start
        }
    }

    private void guardFailed(String how, boolean stopping) {
        String program = task.launch.program();
        news.accept(
                switch (how) {
                    case Guard.EXPIRED ->
                        "the guard has killed " + program
                                + " at the end of its lease, because highlander was frozen or too slow to renew it";
                    case Guard.EVICTED ->
                        program + " did not end within the time that is left when a key is lost: killing it";
                    default ->
                        "the guard of " + program + " was killed; stopping " + program
                                + " until a new guard is running";
                });
        if (!stopping) {
            Highlander.find(task.key).ifPresent(run -> run.stepDown(Duration.ZERO));
            whenUnguarded.run();
        }
    }

    private GuardedChild launch(
            ProcessBuilder builder,
            String cookie,
            Guard guard,
            Enclosure enclosure,
            Deadline deadline,
            @Nullable Consumer<Exit> whenDetached)
            throws IOException, InterruptedException {
        Process process;
        try {
            guard.order(cookie);
            enclosure.order().ifPresent(guard::order);
            deadline.sendToGuard();
            guard.order("starting");
            process = enclosure.start(builder);
        } catch (IOException e) {
            guard.done();
            enclosure.close();
            throw e;
        } catch (Throwable t) {
            // The command may be running: Java reports a lack of threads only after it has started the process.
            guard.order("started"); // without a process id, which is unknown
            guard.strike();
            throw t;
        }
        guard.order("started " + process.pid());
        try {
            task.launch.started(process, builder.environment());
            ProcessTree tree = new ProcessTree(task.launch.program(), process, cookie, enclosure);
            return new GuardedChild(
                    tree, guard, deadline, task.grace, stopMethod, this::guardFailed, news, whenDetached);
        } catch (Throwable t) { // no thread is available, so nothing would stop the command later
            guard.strike();
            throw t;
        }
    }

    /** A run of this process has ended with all its processes, or its background work may go on. */
    private boolean isOfEarlierHolder(String cookies) {
        return cookies.contains(scope + "-") && !cookies.contains(scope + OWN);
    }

    private void awaitEarlier() throws IOException, InterruptedException {
        long timeout = System.nanoTime() + TIMEOUT_NANOS;
        boolean told = false;
        while (true) {
            List<ProcessHandle> carriers =
                    MarkedProcesses.canBeFound() ? MarkedProcesses.withCookies(this::isOfEarlierHolder) : List.of();
            List<? extends Enclosure> enclosures = guards.enclosures().left(scope + "-");
            enclosures.stream().filter(Enclosure::isEmpty).forEach(Enclosure::close);
            if (carriers.isEmpty() && enclosures.stream().allMatch(Enclosure::isEmpty)) {
                return;
            }
            if (System.nanoTime() - timeout > 0) {
                if (!told) {
                    told = true;
                    news.accept(
                            "an earlier holder of this key left processes behind that its guard did not kill; killing"
                                    + " them before " + task.launch.program() + " starts");
                }
                enclosures.forEach(Enclosure::kill);
                carriers.forEach(ProcessHandle::destroyForcibly);
            }
            LockSupport.parkNanos(POLL_NANOS);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }
}
