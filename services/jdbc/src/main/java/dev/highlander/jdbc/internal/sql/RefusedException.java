package dev.highlander.jdbc.internal.sql;

import dev.highlander.lock.Condition.Problem;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The database is reachable, but can't be used safely until an operator fixes the problem. */
public final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Problem problem;

    RefusedException(Problem problem) {
        this(problem, null);
    }

    RefusedException(Problem problem, @Nullable SQLException cause) {
        super(problem.toString(), cause);
        this.problem = problem;
    }

    public Problem problem() {
        return problem;
    }
}
