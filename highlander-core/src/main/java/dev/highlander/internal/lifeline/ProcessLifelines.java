package dev.highlander.internal.lifeline;

import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The lifelines of this process, one for each address. They stay open until the process ends. */
public final class ProcessLifelines {
    private static final System.Logger LOG = System.getLogger("dev.highlander");
    private static final Map<ListenAddress, Lifeline> OPEN = new ConcurrentHashMap<>();
    private static volatile boolean hasGuard;

    private ProcessLifelines() {}

    /** Notes that this process has a guard, with which {@code listen} would cover its command too. This affects only advice. */
    public static void noteGuard() {
        hasGuard = true;
    }

    public static boolean hasGuard() {
        return hasGuard;
    }

    /** Whether this process listens without a guard, so that fast takeover covers only its threads. This affects only advice. */
    public static boolean coversOnlyThreads() {
        return !OPEN.isEmpty() && !hasGuard;
    }

    public static boolean isSupported() {
        return !System.getProperty("os.name").toLowerCase(Locale.ROOT).startsWith("windows");
    }

    /** Throws {@link IllegalArgumentException} on Windows. */
    public static void refuseWindows() {
        if (!isSupported()) {
            throw new IllegalArgumentException(
                    "The setting listen is not supported on Windows, where a refused connection may not prove that a process is dead. Leave it out.");
        }
    }

    /**
     * Returns the listener at that address, and opens it if necessary.
     *
     * @throws IllegalStateException with the remedy, if this process can't listen there
     */
    public static synchronized Lifeline at(ListenAddress address) {
        refuseWindows();
        Lifeline open = OPEN.get(address);
        if (open == null) {
            try {
                open = Lifeline.open(
                        ProcessInstanceId.random(),
                        address,
                        remark -> LOG.log(System.Logger.Level.WARNING, "{0}", remark),
                        reached -> LOG.log(System.Logger.Level.INFO, "{0}", reached));
            } catch (IOException e) {
                throw new IllegalStateException(String.valueOf(e.getMessage()), e);
            }
            if (address.isLoopback()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Only nodes on this machine can reach {0}, a loopback address.",
                        open.address());
            } else {
                LOG.log(
                        System.Logger.Level.INFO,
                        "This process listens at {0}, so that other nodes can check whether it is alive.",
                        open.address());
            }
            OPEN.put(address, open);
        }
        return open;
    }
}
