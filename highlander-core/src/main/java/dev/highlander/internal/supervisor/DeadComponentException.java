package dev.highlander.internal.supervisor;

import org.jspecify.annotations.Nullable;

/** A component has failed its check of life. The status shows the message, so it must hold no secrets. */
public final class DeadComponentException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    public DeadComponentException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
