package dev.highlander.jdbc.internal.loan;

import dev.highlander.Term;
import dev.highlander.internal.singleton.TermFence.Mode;
import dev.highlander.jdbc.internal.fence.Fence;
import dev.highlander.jdbc.internal.loan.DetachedCall.Work;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Takes connections from one data source, and ties them to the work of the current thread.
 *
 * @param pool null if the source is no known pool
 * @param isSameForAllThreads whether the application has said that nothing in the source depends on its thread
 * @param fence the mode that the application has chosen for this source. With the default, that of the node applies
 * @param seesAllBorrows whether the source is a HikariCP from which the application borrows only through a lender
 */
public record Lender(
        DataSource source, @Nullable KnownPool pool, boolean isSameForAllThreads, Mode fence, boolean seesAllBorrows) {
    /** Runs {@code request}, which calls the source. A thread that works for no singleton gets its result unchanged. */
    public Connection lend(Work<Connection> request) throws SQLException {
        Borrow.passOutwards(fence);
        Loan loan = openLoan();
        if (loan != null) {
            return new Borrow(this, loan).take(request);
        }
        Connection connection = request.run();
        if (seesAllBorrows && Fence.noteBorrow(connection, false)) {
            Fence.removeMarks(connection);
        }
        return connection;
    }

    /** Opens a loan in the scope of the current thread. Null if that thread works for no singleton. */
    private @Nullable Loan openLoan() {
        Optional<Term> term = Term.current();
        return term.isPresent() ? TaskScope.open(term.get(), source) : HandlerScope.open(source);
    }

    /** Ties a connection that a framework has taken. Its calls stay on their thread. */
    public static Connection tie(Connection connection, Term term) throws SQLException {
        return new Borrow(null, TaskScope.open(term, null)).tie(new Borrowed(connection, Route.IN_PLACE));
    }
}
