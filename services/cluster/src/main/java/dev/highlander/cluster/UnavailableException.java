package dev.highlander.cluster;

import dev.highlander.lock.LocksUnavailableException;

/** No member of the cluster answered. The message says why, and what to do. */
public final class UnavailableException extends LocksUnavailableException {
    private static final long serialVersionUID = 1;

    UnavailableException(String message) {
        super(message, null);
    }
}
