package dev.highlander.internal.request;

import dev.highlander.lock.LocksUnavailableException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The lock service has failed before a request was stored or sent, so that request has certainly had no effect. */
public final class UnsentRequestException extends LocksUnavailableException {
    private static final long serialVersionUID = 1;

    /** A step that changes nothing. */
    public interface Read<T> {
        T get() throws InterruptedException;
    }

    public UnsentRequestException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Runs a read that comes before the request's first effect. */
    public static <T> T ifFails(Read<T> read) throws InterruptedException {
        try {
            return read.get();
        } catch (LocksUnavailableException e) {
            throw new UnsentRequestException(String.valueOf(e.getMessage()), e);
        }
    }

    public static boolean hasCaused(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(UnsentRequestException.class::isInstance);
    }
}
