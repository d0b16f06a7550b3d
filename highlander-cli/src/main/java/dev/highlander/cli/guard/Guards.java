package dev.highlander.cli.guard;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.run.Launch;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessLifelines;
import dev.highlander.lock.Key;
import dev.highlander.spi.Listen;
import dev.highlander.time.Time;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Makes the guards of a command: one for each term, or one for all terms if it listens for other nodes. */
public final class Guards implements Listen.Guard, GuardSupply {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    /** How long this node leaves the key to others after its guard has died. Long enough for another guard to start. */
    private static final Duration ASIDE = Duration.ofSeconds(1);

    private static final long LOOK_MILLIS = 10;

    private final Key key;
    private final GuardChoice choice;
    private final Map<String, String> environment;
    private volatile Enclosures enclosures = _ -> Enclosure.NONE;
    /** Completes when the first guard has tested its tools. It has the narrator, or null if there is no guard. */
    private final CompletableFuture<@Nullable Narrator> started = new CompletableFuture<>();

    private volatile Listen listen = Listen.OFF;
    /** The address at which the guard listens; null for none, and until {@code auto} has chosen one. */
    private volatile @Nullable ListenAddress address;

    private boolean hasUnannouncedTerm;
    /** Why no guard could listen. There is no second try: it takes seconds, in which the lock service may end the session. */
    private @Nullable String listenFailure;

    private @Nullable Guard next;
    private volatile @Nullable ListeningGuard listening;

    /**
     * Starts no guard yet; {@link #start} does.
     *
     * @param key the key that the command needs
     */
    Guards(Key key, GuardChoice choice, Map<String, String> environment) {
        this.key = key;
        this.choice = choice;
        this.environment = environment;
        ProcessLifelines.noteGuard();
    }

    /** Makes the guard listen, and returns the setting for the lock service. Call this before {@link #start}. */
    public Listen listening(Listen configured) {
        listen = configured;
        address = configured.address().map(ListenAddress::of).orElse(null);
        return configured.guardedBy(this);
    }

    /**
     * Starts the first guard, which tests its tools. On a system that never has a guard, warns and goes on without one.
     *
     * @throws FailedException if no guard is available on Linux, or if an option needs one
     */
    public void start(Launch launch, Narrator narrator) {
        warnOfLoopback(narrator);
        try {
            if (choice == GuardChoice.NONE) {
                goWithout(new IOException("--guard-by is none"), launch);
                return;
            }
            start(choice.enclosures(environment));
            enclosures.remark().ifPresent(narrator::warn);
            started.complete(narrator);
        } catch (IOException e) {
            goWithout(e, launch);
            narrator.warn("there is no guard here, since " + e.getMessage() + ": if highlander is killed or frozen, "
                    + launch.program() + " runs on");
        } catch (InterruptedException e) {
            throw new IllegalStateException("This thread was interrupted unexpectedly.", e);
        } finally {
            started.complete(null);
        }
    }

    private void warnOfLoopback(Narrator narrator) {
        ListenAddress at = address;
        if (at != null && at.isLoopback()) {
            narrator.warn("only nodes on this machine can reach "
                    + (listen.address().isPresent() ? at : at.address().getHostAddress()) + ", a loopback address");
        }
    }

    /**
     * Replaces the first guard by one that listens at the address that {@code auto} has chosen. The lock service waits for that, so
     * its first term is covered. At a named address, {@link #start} starts such a guard.
     */
    @Override
    public void listenAt(InetSocketAddress chosen) {
        if (listen.address().isPresent()) {
            return;
        }
        Narrator narrator = started.join();
        ListenAddress where = ListenAddress.of(chosen);
        synchronized (this) {
            if (listenFailure != null) {
                throw new IllegalStateException(listenFailure);
            }
            if (narrator == null || hasUnannouncedTerm) {
                throw new IllegalStateException("The guard process was started without --listen.");
            }
            try {
                if (next != null) {
                    next.strike(); // not done(): a guard without a command would read that order as its cookie
                    next = null;
                }
                startListening(where);
            } catch (IOException e) {
                listenFailure = noGuard(where, e);
                throw new IllegalStateException(listenFailure, e);
            } catch (InterruptedException e) {
                throw new IllegalStateException("The start of the guard process for --listen was interrupted.", e);
            }
            address = where;
        }
        warnOfLoopback(narrator);
    }

    private static String noGuard(Object where, IOException why) {
        String text = String.valueOf(why.getMessage());
        return "The guard process can't listen at " + where + ", since " + Character.toLowerCase(text.charAt(0))
                + text.substring(1) + (text.endsWith(".") ? "" : ".");
    }

    /** Throws if the command must not run without a guard. */
    private void goWithout(IOException why, Launch launch) {
        if (listen.isOn()) {
            throw new FailedException(ExitStatus.SYSTEM, noGuard(listen, why));
        }
        if (choice != GuardChoice.AUTO && choice != GuardChoice.NONE) {
            throw choice.refused(why);
        }
        if (choice == GuardChoice.AUTO && System.getProperty("os.name", "").equals("Linux")) {
            throw new FailedException(
                    ExitStatus.SYSTEM,
                    "There is no guard here, since " + why.getMessage() + ", so " + launch.program()
                            + " would run beside its next copy if highlander were killed. Install GNU grep, coreutils and"
                            + " util-linux, and leave /proc/uptime readable, or accept two copies with --guard-by none.");
        }
        if (launch.awaitsLine()) {
            throw FailedException.usage("There is no guard here, since " + why.getMessage()
                    + ", and without one --ready-when can't wait for a line. Let it wait for a port or a command.");
        }
        enclosures = _ -> Enclosure.NONE;
        next = Guard.NOBODY;
    }

    synchronized void start(Enclosures found) throws IOException, InterruptedException {
        if (!MarkedProcesses.canBeFound()) {
            throw new IOException("it needs Linux with /proc");
        }
        enclosures = found;
        ListenAddress at = address;
        if (at == null) {
            next = found.startGuard(() -> ShellGuard.start(environment));
        } else {
            startListening(at);
        }
        LOG.log(Level.INFO, "The guard tracks the processes of commands with this method: {0}.", found);
    }

    @Override
    public Enclosures enclosures() {
        return enclosures;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public synchronized Guard next() throws IOException, InterruptedException {
        ListenAddress at = address;
        if (at != null) {
            ListeningGuard present = listening;
            return present != null && present.isAlive()
                    ? present.term(false)
                    : startListening(at).term(true);
        }
        hasUnannouncedTerm = true;
        Guard tried = next;
        if (tried == Guard.NOBODY) {
            return tried;
        }
        next = null;
        return tried != null && tried.isAlive() ? tried : enclosures.startGuard(() -> ShellGuard.start(environment));
    }

    /** Starts a listening guard. It is replaced as soon as it dies, not at the next grant. */
    private ListeningGuard startListening(ListenAddress where) throws IOException, InterruptedException {
        ListeningGuard guard = enclosures.startGuard(() -> ListeningGuard.start(environment, where));
        listening = guard;
        var _ = guard.ended().thenRun(() -> Time.system().fork("highlander-next-guard", () -> replace(guard, where)));
        return guard;
    }

    private void replace(ListeningGuard dead, ListenAddress where) {
        try {
            while (true) {
                standAside();
                try {
                    synchronized (this) {
                        if (listening == dead) {
                            LOG.log(
                                    Level.WARNING,
                                    "The guard that listens at {0} was killed; starting another.",
                                    where);
                            startListening(where);
                        }
                    }
                    return;
                } catch (IOException e) {
                    LOG.log(Level.WARNING, "The guard process can't listen at " + where + "; trying again.", e);
                    TimeUnit.SECONDS.sleep(1);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Releases the key if it is granted, because the dead guard may have been announced to other nodes for the coming term. The
     * next grant announces the new guard.
     */
    private void standAside() throws InterruptedException {
        Singleton run = Highlander.find(key).orElse(null);
        while (run != null && run.state() != State.CLOSED && run.standingAside().isEmpty()) {
            run.stepDown(ASIDE);
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }

    @Override
    public @Nullable String announcement() {
        ListeningGuard present = listening;
        return present == null ? null : present.announcement();
    }
}
