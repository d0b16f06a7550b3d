package dev.highlander.cli.run;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.TermStart;
import dev.highlander.WhenStuck;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.log.LogSetup;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.run.FirstConnection.GivenUp;
import dev.highlander.cli.run.SkippedChild.AlreadyDoneException;
import dev.highlander.cli.run.TimedChild.TimedOutException;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.StuckChildException;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Exit.Kind;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One {@code highlander run}, from the first claim of its key to the end of its command.
 *
 * <p>A signal that ends the JVM stops the command first, and waits until it is dead. The key is never released while the
 * command lives. The exit status is then the command's, too.
 */
public final class Run {
    /** Matches the error of a failed start, as in {@code error: 2 (No such file or directory)}. */
    private static final Pattern EXEC_FAILURE = Pattern.compile("error: ([0-9]+) \\(([^)]*)");

    private static final String NO_SUCH_FILE = "2";
    /** The longest wait, after a signal, for a slow reader of the command's last output. */
    private static final long LAST_OUTPUT_NANOS = 5_000_000_000L;

    private final Locks locks;
    private final Key key;
    private final TermStart start;
    private final Options options;
    private final Launch launch;
    private final Narrator narrator;
    private final IfFree ifFree = new IfFree();

    private @Nullable StatusPage page;
    private @Nullable MetricsPage metrics;
    private volatile boolean gaveUp;
    private boolean ending;
    private @Nullable Singleton singleton;

    /**
     * The settings of a run.
     *
     * @param child says what happens when the command ends
     * @param job says whether to wait for the key
     * @param hook runs the script of {@code --on-change}, if there is one
     * @param recorder records the runs, if there is a table for them
     * @param manager tells systemd that this node is up
     * @param address the address at which other nodes can call the command; null for none
     * @param podLabel adds the label of {@code --pod-label}
     * @param storedRequestsOnly whether to refuse requests that the lock service has not stored
     */
    public record Options(
            ChildOptions child,
            JobOptions job,
            Optional<ChangeHook> hook,
            Optional<RunRecorder> recorder,
            ServiceManager manager,
            @Nullable URI address,
            UnaryOperator<Highlander> podLabel,
            boolean storedRequestsOnly) {}

    /**
     * @param start starts the command in a term
     * @param launch prepares its process
     */
    public Run(Locks locks, Key key, TermStart start, Options options, Launch launch, Narrator narrator) {
        this.locks = locks;
        this.key = key;
        this.start = start;
        this.options = options;
        this.launch = launch;
        this.narrator = narrator;
    }

    /** Makes {@code server} show the state of this run. */
    public void answerAt(StatusServer server, Namespace namespace) {
        page = new StatusPage(new StatusPage.Facts(key.toString(), namespace.name(), launch.program()), locks);
        metrics = new MetricsPage(locks);
        server.show(page, metrics);
    }

    /**
     * Returns the exit status when the command has ended by itself, or could not run at all.
     *
     * @param connectTimeout how long the lock service may be unavailable at first; zero for no limit
     */
    public int run(Duration connectTimeout) {
        Thread hook = new Thread(this::onSignal, "highlander-shutdown");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException _) {
            return ExitStatus.OK; // a signal was faster: the JVM ends with its status
        }
        FirstConnection firstConnection = new FirstConnection(connectTimeout);
        Singleton started = start(firstConnection);
        if (started == null) {
            return ExitStatus.OK; // a signal was faster here too
        }
        CompletableFuture<Exit> closed = started.closed().toCompletableFuture();
        CompletableFuture<Optional<GivenUp>> decided = firstConnection.decided().toCompletableFuture();
        CompletableFuture.anyOf(closed, decided).join();
        GivenUp givenUp = decided.getNow(Optional.empty()).orElse(null);
        if (givenUp == null) {
            CompletableFuture<GivenUp> taken = ifFree.taken()
                    .thenApply(why -> taken(why, started))
                    .applyToEither(firstConnection.lockFileDenied(), first -> first)
                    .applyToEither(doneElsewhere(started), first -> first);
            CompletableFuture.anyOf(closed, taken).join();
            givenUp = taken.getNow(null);
        }
        int ownStatus = ExitStatus.INTERNAL;
        if (givenUp != null) {
            gaveUp = true;
            ownStatus = givenUp.status();
            givenUp.tell(narrator);
            started.close();
        }
        Exit exit = closed.join();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            return ExitStatus.OK; // the hook ends the JVM
        }
        end(exit, OutputTap.forEver());
        return status(exit).orElse(ownStatus);
    }

    private synchronized @Nullable Singleton start(FirstConnection firstConnection) {
        if (ending) {
            return null;
        }
        RunNarrator account = new RunNarrator(narrator, locks, key, launch.program(), options.child.awaitsReady());
        Highlander highlander = highlander(locks, options.storedRequestsOnly).backoff(options.child.backoff());
        highlander = options.podLabel.apply(highlander);
        if (options.address != null) {
            highlander = highlander.address(options.address);
        }
        if (metrics != null) {
            highlander = highlander.listener(metrics.listener());
        }
        // Before the start, because a free key is granted at once.
        highlander = highlander.listener(account);
        if (page != null) {
            highlander = highlander.listener(page);
        }
        options.hook.ifPresent(hook -> hook.begin(key, locks));
        Singleton started = highlander.start(key, options.child.spec(highlander, key, ifFree.around(start)));
        singleton = started;
        account.settlesBy(started::settling);
        account.begin();
        new ConnectionWatch(narrator, options.manager, () -> gaveUp).follow(locks, firstConnection);
        options.job.longestWait(locks).ifPresent(time -> ifFree.watch(locks, key, started, time));
        return started;
    }

    /** The settings that all commands have. */
    public static Highlander highlander(Locks locks, boolean storedRequestsOnly) {
        // REPORT, whatever the lease: a process can't ignore SIGKILL, it can only die late. Halting this JVM would not
        // speed that up, and nothing would be left to confirm the death.
        Highlander highlander = Highlander.with(locks)
                .whenStuck(WhenStuck.REPORT)
                .standAside(Duration.ZERO) // the key is free during each backoff, so a standby gets it anyway
                .withoutShutdownHook();
        return storedRequestsOnly ? highlander.storedRequestsOnly() : highlander;
    }

    private CompletableFuture<GivenUp> doneElsewhere(Singleton run) {
        return options.recorder
                .map(recorder -> recorder.doneElsewhere(run))
                .orElseGet(CompletableFuture::new)
                .thenApply(why -> {
                    narrator.info(why);
                    return new GivenUp(ExitStatus.OK, "");
                });
    }

    /** Another holder is routine for {@code --if-free}. A standstill is not, because no node may run the job then. */
    private GivenUp taken(String why, Singleton run) {
        boolean standsStill = run.standstill().isPresent();
        String text = why + "; ending, since "
                + (options.job.ifFree()
                        ? "--if-free does not wait"
                        : standsStill
                                ? "--once-per does not wait for a pause or drain to end"
                                : "--once-per waits no longer. If its command hangs, stop it and give --time-limit");
        if (options.job.ifFree() && !standsStill) {
            narrator.info(text);
            return new GivenUp(ExitStatus.HELD_ELSEWHERE, "");
        }
        return new GivenUp(ExitStatus.HELD_ELSEWHERE, text);
    }

    private void onSignal() {
        Singleton started;
        synchronized (this) {
            ending = true;
            started = singleton;
        }
        if (started == null) {
            return;
        }
        try {
            started.close();
        } catch (StuckChildException _) {
            // The narrator has reported this. The command got SIGKILL, and ends when the kernel lets it.
        }
        Exit exit = started.closed().toCompletableFuture().join();
        end(exit, LAST_OUTPUT_NANOS);
        LogSetup.end();
        status(exit).ifPresent(status -> Runtime.getRuntime().halt(status));
    }

    private void end(Exit exit, long outputTimeoutNanos) {
        options.recorder.ifPresent(RunRecorder::close); // it writes through the locks
        locks.close();
        launch.drain(outputTimeoutNanos);
        options.hook.ifPresent(ChangeHook::close);
        Throwable cause = exit.cause().orElse(null);
        if (cause instanceof ReadyChild.NotReadyException || cause instanceof TimedOutException) {
            narrator.warn(cause.getMessage() + "; the key is released");
        } else if (cause instanceof AlreadyDoneException) {
            narrator.info(String.valueOf(cause.getMessage()));
        } else if (cause instanceof FailedException) {
            narrator.warn(String.valueOf(cause.getMessage()));
        } else if (exit.kind() == Kind.NOT_STARTED) {
            narrator.warn(notStarted(launch.program(), cause));
        } else if (exit.kind() == Kind.COMPLETED) {
            narrator.info(ended(launch.program(), ExitStatus.OK));
        } else {
            exit.status().ifPresent(status -> narrator.warn(ended(launch.program(), status)));
        }
        narrator.close();
    }

    static String notStarted(String program, @Nullable Throwable cause) {
        String message = cause == null || cause.getMessage() == null ? "no reason is known" : cause.getMessage();
        Matcher failure = EXEC_FAILURE.matcher(message);
        return program + " could not be started: " + (failure.find() ? failure.group(2) : message)
                + ". Start it by hand on this machine to see why; the key is released";
    }

    static String ended(String program, int status) {
        return program + " ended with status " + status
                + (status > 128 && status <= 128 + 64 ? " (signal " + (status - 128) + ")" : "")
                + "; the key is released";
    }

    /** The exit status for {@code exit}; empty if no command has run. */
    static OptionalInt status(Exit exit) {
        if (exit.cause().orElse(null) instanceof FailedException failed) {
            return OptionalInt.of(failed.status());
        }
        return exit.kind() == Kind.NOT_STARTED ? OptionalInt.of(statusOfFailedStart(exit)) : exit.status();
    }

    private static int statusOfFailedStart(Exit exit) {
        Matcher failure =
                EXEC_FAILURE.matcher(exit.cause().map(Throwable::getMessage).orElse(""));
        if (!failure.find()) {
            return ExitStatus.SYSTEM; // the start failed earlier, for example for lack of a guard or a thread
        }
        return failure.group(1).equals(NO_SUCH_FILE) ? ExitStatus.NOT_FOUND : ExitStatus.NOT_EXECUTABLE;
    }
}
