package dev.highlander.jdbc;

import dev.highlander.jdbc.internal.session.Problems;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.LocksUnavailableException;

/** A database can't be asked. The message says why, and what to do. */
public final class UnavailableException extends LocksUnavailableException {
    private static final long serialVersionUID = 1;

    UnavailableException(Problem problem, Throwable cause) {
        super(Problems.ofVisitor(problem).toString(), cause);
    }
}
