package dev.highlander.cli.guard;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.run.Launch;
import dev.highlander.lock.Key;
import dev.highlander.postgres.Announcement;
import dev.highlander.postgres.ListenAddress;
import dev.highlander.time.Time;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Makes the guards of a command: one for each term, or one for all terms if it listens for other nodes. */
public final class Guards {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    /** How long this node leaves the key to others after its guard has died. Long enough for another guard to start. */
    private static final Duration ASIDE = Duration.ofSeconds(1);

    private static final long LOOK_MILLIS = 10;

    private final Key key;
    private final GuardChoice choice;
    private final @Nullable ListenAddress address;
    private final Map<String, String> environment;
    private volatile Enclosures enclosures = cookie -> Enclosure.NONE;
    private @Nullable Guard next;
    private volatile @Nullable ListeningGuard listening;

    /**
     * Starts no guard yet; {@link #start} does.
     *
     * @param key the key that the command needs
     * @param address the address at which the guard listens; null for none
     */
    Guards(Key key, GuardChoice choice, @Nullable ListenAddress address, Map<String, String> environment) {
        this.key = key;
        this.choice = choice;
        this.address = address;
        this.environment = environment;
    }

    /**
     * Starts the first guard, which tests its tools. If no guard is available, warns and goes on without one.
     *
     * @throws FailedException if no guard is available and the user has asked for one
     */
    public void start(Launch launch, Narrator narrator) {
        if (address != null && address.isLoopback()) {
            narrator.say("only nodes on this machine can ask at " + address + ", a loopback address");
        }
        try {
            start(choice.enclosures(environment));
            enclosures.remark().ifPresent(narrator::say);
        } catch (IOException e) {
            refuse(e, launch);
            narrator.say("there is no guard here, since " + e.getMessage() + ": if highlander is killed or frozen, "
                    + launch.program() + " runs on");
            enclosures = cookie -> Enclosure.NONE;
            next = Guard.NOBODY;
        } catch (InterruptedException e) {
            throw new IllegalStateException("Nobody interrupts this thread.", e);
        }
    }

    private void refuse(IOException why, Launch launch) {
        if (address != null) {
            String text = String.valueOf(why.getMessage());
            throw new FailedException(
                    ExitStatus.SYSTEM,
                    "There is no guard that listens at " + address + ", since "
                            + Character.toLowerCase(text.charAt(0)) + text.substring(1)
                            + (text.endsWith(".") ? "" : "."));
        }
        if (choice != GuardChoice.AUTO) {
            throw choice.refused(why);
        }
        if (launch.awaitsLine()) {
            throw FailedException.usage("There is no guard here, since " + why.getMessage()
                    + ", and without one --ready-when can't wait for a line. Let it wait for a port or a command.");
        }
    }

    synchronized void start(Enclosures found) throws IOException, InterruptedException {
        if (!MarkedProcesses.canBeFound()) {
            throw new IOException("this system has no /proc");
        }
        enclosures = found;
        if (address == null) {
            next = found.startGuard(() -> ShellGuard.start(environment));
        } else {
            listenAt(address);
        }
        LOG.log(Level.INFO, "The guard finds processes by {0}.", found);
    }

    Enclosures enclosures() {
        return enclosures;
    }

    synchronized Guard next() throws IOException, InterruptedException {
        if (address != null) {
            ListeningGuard present = listening;
            return present != null && present.isAlive()
                    ? present.term(false)
                    : listenAt(address).term(true);
        }
        Guard tried = next;
        if (tried == Guard.NOBODY) {
            return tried;
        }
        next = null;
        return tried != null && tried.isAlive() ? tried : enclosures.startGuard(() -> ShellGuard.start(environment));
    }

    /** Starts a listening guard. It is replaced as soon as it dies, not at the next grant. */
    private ListeningGuard listenAt(ListenAddress where) throws IOException, InterruptedException {
        ListeningGuard guard = enclosures.startGuard(() -> ListeningGuard.start(environment, where));
        listening = guard;
        var unused =
                guard.ended().thenRun(() -> Time.system().fork("highlander-next-guard", () -> replace(guard, where)));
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
                            listenAt(where);
                        }
                    }
                    return;
                } catch (IOException e) {
                    LOG.log(Level.WARNING, "No guard can listen at " + where + "; trying again.", e);
                    TimeUnit.SECONDS.sleep(1);
                }
            }
        } catch (InterruptedException e) {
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

    /** The guard that other nodes may ask; null while there is none. Safe to call from any thread. */
    public @Nullable Announcement announcement() {
        ListeningGuard present = listening;
        return present == null ? null : present.announcement();
    }
}
