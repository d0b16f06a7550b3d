package dev.highlander.postgres.internal.certificate;

import dev.highlander.postgres.Lifeline;
import dev.highlander.postgres.ListenAddress;
import dev.highlander.postgres.RunId;
import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The lifelines of this process, one for each address. They stay open until the process ends. */
public final class ProcessLifelines {
    private static final System.Logger LOG = System.getLogger("dev.highlander.postgres");
    private static final Map<ListenAddress, Lifeline> OPEN = new HashMap<>();

    private ProcessLifelines() {}

    public static synchronized Lifeline at(ListenAddress address) {
        if (System.getProperty("os.name").toLowerCase(Locale.ROOT).startsWith("windows")) {
            throw new IllegalArgumentException(
                    "On Windows, a refused connection is not known to prove that a process is dead."
                            + " Leave listen(...) out.");
        }
        Lifeline open = OPEN.get(address);
        if (open == null) {
            try {
                open = Lifeline.open(
                        RunId.random(), address, remark -> LOG.log(System.Logger.Level.WARNING, "{0}", remark));
            } catch (IOException e) {
                throw new IllegalStateException(String.valueOf(e.getMessage()), e);
            }
            if (address.isLoopback()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Only nodes on this machine can ask at {0}, a loopback address.",
                        open.address());
            }
            OPEN.put(address, open);
        }
        return open;
    }
}
