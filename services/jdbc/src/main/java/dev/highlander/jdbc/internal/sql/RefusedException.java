package dev.highlander.jdbc.internal.sql;

import dev.highlander.lock.Condition.Problem;

/** The database can be reached, but can't be relied on until somebody changes something. */
public final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Problem problem;

    RefusedException(Problem problem) {
        super(problem.toString());
        this.problem = problem;
    }

    public Problem problem() {
        return problem;
    }
}
