package dev.highlander.jdbc;

import dev.highlander.lock.LocksUnavailableException;

/** The database can't be queried. The message says why, and what to do. */
public final class UnavailableException extends LocksUnavailableException {
    private static final long serialVersionUID = 1;

    UnavailableException(LocksUnavailableException same) {
        super(String.valueOf(same.getMessage()), same.getCause());
    }
}
