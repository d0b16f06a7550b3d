package dev.highlander.postgres;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.LocksUnavailableException;
import org.jspecify.annotations.Nullable;

/** A Postgres server can't be asked; the message says why, and what to do. */
public final class UnavailableException extends LocksUnavailableException {
    private static final long serialVersionUID = 1;

    UnavailableException(Problem problem, @Nullable Exception cause) {
        super(problem.toString(), cause);
    }
}
