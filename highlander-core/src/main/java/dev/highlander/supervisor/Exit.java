package dev.highlander.supervisor;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The way in which a child ended.
 *
 * @param kind the kind of end
 * @param cause the error, if the child failed
 * @param status the exit status of a command: 128 + n if signal n ended it
 */
public record Exit(Kind kind, Optional<Throwable> cause, OptionalInt status) {
    /** The kinds of end. */
    public enum Kind {
        /** The child ended by itself, without an error. */
        COMPLETED,
        /** The child ended by itself, with an error. */
        FAILED,
        /** The child never ran, because its start failed. */
        NOT_STARTED,
        /** The child ended because it was asked to. */
        STOPPED
    }

    public static Exit completed() {
        return new Exit(Kind.COMPLETED, Optional.empty(), OptionalInt.empty());
    }

    public static Exit failed(Throwable cause) {
        return new Exit(Kind.FAILED, Optional.of(cause), OptionalInt.empty());
    }

    public static Exit notStarted(Throwable cause) {
        return new Exit(Kind.NOT_STARTED, Optional.of(cause), OptionalInt.empty());
    }

    public static Exit stopped() {
        return new Exit(Kind.STOPPED, Optional.empty(), OptionalInt.empty());
    }

    /**
     * Converts a completion of {@link Child#ended} to an exit. Empty for a cancelled or timed-out stage, which shows
     * only that a caller stopped waiting, not that the child has ended.
     */
    public static Optional<Exit> of(@Nullable Exit exit, @Nullable Throwable exception) {
        Throwable cause = exception instanceof CompletionException && exception.getCause() != null
                ? exception.getCause()
                : exception;
        if (cause instanceof CancellationException || cause instanceof TimeoutException) {
            return Optional.empty();
        }
        if (cause != null) {
            return Optional.of(failed(cause));
        }
        return Optional.of(
                exit != null
                        ? exit
                        : failed(new IllegalStateException(
                                "The child's ended() completed with null. Complete it with an Exit.")));
    }

    /** Returns a copy with an error that occurred during the end. */
    @CheckReturnValue
    public Exit because(Throwable why) {
        return new Exit(kind, Optional.of(why), status);
    }

    @CheckReturnValue
    public Exit withStatus(int exitStatus) {
        return new Exit(kind, cause, OptionalInt.of(exitStatus));
    }

    /** Whether a supervisor that restarts on failure would restart. */
    public boolean isFailure() {
        return kind == Kind.FAILED || kind == Kind.NOT_STARTED;
    }
}
