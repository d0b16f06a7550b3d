package dev.highlander.postgres.internal.session;

import dev.highlander.internal.shared.LoggedCauses;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Node;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Logs when a node connects, loses its connection and returns, without repeating itself. Used by the session's thread. */
final class OutageLog {
    private static final System.Logger LOG = System.getLogger("dev.highlander.postgres");

    private final Node node;
    private final Connector connector;
    private final LoggedCauses causes = new LoggedCauses();
    private @Nullable String lastLogged;
    private boolean hasConnected;
    /** The time at which the connection was lost. It is cleared when a later session has lasted for a lease. */
    private OptionalLong outageSince = OptionalLong.empty();
    /** Whether a return has been logged, and no session has lasted for a lease since. */
    private boolean hasLoggedReturn;

    OutageLog(Node node, Connector connector) {
        this.node = node;
        this.connector = connector;
    }

    void connected(long connectedAt) {
        if (!hasConnected) {
            hasConnected = true;
            lastLogged = null;
            outageSince = OptionalLong.empty();
            LOG.log(System.Logger.Level.INFO, "node " + node.name() + ": connected to " + connector.where());
        } else if (!hasLoggedReturn) {
            hasLoggedReturn = true;
            logReturn(connectedAt);
        }
    }

    /** Call this after each good check of a session that has lasted for a lease. */
    void lasted(long connectedAt) {
        logReturn(connectedAt);
        hasLoggedReturn = false;
    }

    void disconnected(long now) {
        outageSince = outageSince.isPresent() ? outageSince : OptionalLong.of(now);
    }

    void warnIfNew(Problem problem) {
        if (causes.isNew(problem, problem.code().equals(lastLogged))) {
            lastLogged = problem.code();
            LOG.log(System.Logger.Level.WARNING, "node " + node.name() + ": " + problem);
        }
    }

    /** The first return is logged at once. If sessions keep ending, the next is logged only when it has lasted, to keep the log short. */
    private void logReturn(long connectedAt) {
        if (outageSince.isPresent()) {
            Duration outage = Duration.ofNanos(connectedAt - outageSince.getAsLong());
            LOG.log(
                    System.Logger.Level.INFO,
                    "node " + node.name() + ": connected again to " + connector.where() + ", after an outage of "
                            + DurationText.of(outage));
            outageSince = OptionalLong.empty();
        }
        lastLogged = null; // the same problem is now logged again
    }
}
