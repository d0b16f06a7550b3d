package dev.highlander.cli.run;

import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Condition;
import dev.highlander.time.Time;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends systemd the messages that it waits for: "ready" for {@code Type=notify}, and "alive" for {@code WatchdogSec=}. A
 * standby counts as ready. {@code systemd-notify} sends the messages, because Java has no datagrams for Unix sockets.
 */
public final class ServiceManager {
    private static final String SOCKET = "NOTIFY_SOCKET";
    private static final String WATCHDOG = "WATCHDOG_USEC";
    private static final String SOCKETS = "LISTEN_FDS";

    /**
     * The variables that systemd sets for highlander. The command does not get them, or it could notify systemd in highlander's
     * name.
     */
    static final Set<String> VARIABLES =
            Set.of(SOCKET, WATCHDOG, "WATCHDOG_PID", SOCKETS, "LISTEN_PID", "LISTEN_PIDFDID", "LISTEN_FDNAMES");

    private static final String TOOL = "systemd-notify";
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");

    private final Map<String, String> environment;
    private final Narrator narrator;
    private boolean told;

    /** Warns at once if systemd passes sockets, which do not reach the command. */
    public ServiceManager(Map<String, String> environment, Narrator narrator) {
        this.environment = environment;
        this.narrator = narrator;
        if (!environment.getOrDefault(SOCKETS, "").isBlank()) {
            narrator.warn("the command does not inherit the sockets in " + SOCKETS
                    + ", since it has only the three standard streams. Let it open its own sockets.");
        }
    }

    /** Tells systemd that this node is up, once it has reached the lock service. */
    synchronized void condition(Condition condition) {
        if (told
                || !condition.isReached()
                || environment.getOrDefault(SOCKET, "").isBlank()) {
            return;
        }
        told = true;
        if (Program.find(TOOL, environment).isEmpty()) {
            narrator.warn("systemd expects a readiness message, but " + TOOL
                    + " is not installed. Install it, or use Type=exec in the unit.");
            return;
        }
        Time.system().fork("highlander-systemd", this::notifyReadyAndFeedWatchdog);
    }

    private void notifyReadyAndFeedWatchdog() {
        send("READY=1");
        long periodNanos = TimeUnit.MICROSECONDS.toNanos(watchdogMicros() / 2);
        if (periodNanos == 0) {
            return;
        }
        long next = System.nanoTime();
        while (true) {
            next += periodNanos;
            while (System.nanoTime() - next < 0) { // a wait may end early
                LockSupport.parkNanos(next - System.nanoTime());
            }
            send("WATCHDOG=1");
        }
    }

    private long watchdogMicros() {
        String time = environment.getOrDefault(WATCHDOG, "");
        return time.matches("[0-9]{1,18}") ? Long.parseLong(time) : 0;
    }

    private void send(String message) {
        ProcessBuilder builder = new ProcessBuilder(TOOL, message)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        try {
            // The tool waits until systemd has read the message, because systemd finds the unit only while the sender
            // lives.
            Process process = builder.start();
            int status = process.waitFor();
            LOG.log(Level.DEBUG, "{0} {1} ended with status {2}.", TOOL, message, status);
        } catch (IOException e) {
            LOG.log(Level.WARNING, TOOL + " can't be started.", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
