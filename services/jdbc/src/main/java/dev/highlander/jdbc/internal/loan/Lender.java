package dev.highlander.jdbc.internal.loan;

import dev.highlander.Term;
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
 * @param isFenced whether the application has asked for the fence on this source
 */
public record Lender(DataSource source, @Nullable KnownPool pool, boolean isSameForAllThreads, boolean isFenced) {
    /** Runs {@code request}, which calls the source. A thread that works for no singleton gets its result unchanged. */
    public Connection lend(Work<Connection> request) throws SQLException {
        if (isFenced) {
            Borrow.fenceThoseInProgress();
        }
        Loan loan = openLoan();
        return loan == null ? request.run() : new Borrow(this, loan).take(request);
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
