package dev.highlander.lock;

import org.jspecify.annotations.Nullable;

/** A lock service can't be asked. The message says why, and what to do. */
public class LocksUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public LocksUnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
