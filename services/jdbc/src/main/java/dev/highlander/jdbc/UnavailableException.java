package dev.highlander.jdbc;

import dev.highlander.jdbc.internal.session.Problems;
import dev.highlander.lock.Condition.Problem;

/** A database can't be asked. The message says why, and what to do. */
public final class UnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnavailableException(Problem problem, Throwable cause) {
        super(Problems.ofVisitor(problem).toString(), cause);
    }
}
