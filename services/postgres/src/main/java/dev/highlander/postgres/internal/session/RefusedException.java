package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition.Problem;

/** A session can't be opened, or can't be relied on any more. */
public final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Problem problem;

    public RefusedException(Problem problem) {
        super(problem.toString());
        this.problem = problem;
    }

    public RefusedException(Problem problem, Throwable cause) {
        super(problem.toString(), cause);
        this.problem = problem;
    }

    public Problem problem() {
        return problem;
    }
}
