package dev.highlander.jdbc.internal.sql;

import dev.highlander.lock.Condition.Problem;

/** The database is reachable, but can't be used safely until an operator fixes the problem. */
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
