package dev.highlander.supervisor;

/**
 * The earlier name of {@link KillIgnoredException}.
 *
 * @deprecated Catch {@link KillIgnoredException}. This name is too close to that of {@code StuckChildException}, which reports a
 *     key that can't be released.
 */
@Deprecated
public class ChildStuckException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ChildStuckException(String message) {
        super(message);
    }
}
