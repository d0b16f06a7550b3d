package dev.highlander.internal.supervisor;

import org.jspecify.annotations.Nullable;

/**
 * The stop of a service or a component will never return normally, so its work may still run. The status shows the message, which therefore
 * leaves out the message of the cause: that may hold secrets.
 */
public final class StopFailedException extends Exception {
    private static final long serialVersionUID = 1;

    private StopFailedException(String id, String what, String remedy, @Nullable Throwable cause) {
        super("The stop of " + id + " " + what + ", so its work may still run. " + remedy, cause, false, false);
    }

    static StopFailedException threw(String id, Throwable cause) {
        return new StopFailedException(
                id,
                "threw " + cause.getClass().getName(),
                "Restart this process, and let the stop catch that exception once the work has ended.",
                cause);
    }

    static StopFailedException interrupted(String id, Throwable cause) {
        return new StopFailedException(
                id,
                "was interrupted after its grace and threw " + cause.getClass().getName(),
                "Restart this process, and use a longer grace or ChildSpec.component, whose stop is never interrupted.",
                cause);
    }

    static StopFailedException calledSystemExit(String id) {
        return new StopFailedException(
                id, "called System.exit", "For a quick handover, let the stop end the work and return.", null);
    }

    public boolean isExit() {
        return getCause() == null;
    }
}
