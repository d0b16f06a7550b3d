package dev.highlander.jdbc.internal.loan;

import dev.highlander.jdbc.internal.connection.KnownDriver;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/**
 * A connection as its data source has returned it.
 *
 * @param driver the innermost connection behind the handle, which is aborted if the handle is busy; null if it is not known
 * @param isWrapped whether code between handle and driver may choose another connection of the driver for each statement
 */
record Borrowed(Connection handle, Route route, @Nullable Connection driver, boolean isWrapped) {
    Borrowed(Connection handle, Route route) {
        this(handle, route, null, false);
    }

    /** Whether a wrapper may lead another thread to another session. */
    boolean hidesSession() {
        return isWrapped && driver == null;
    }

    /** Asks the wrapper which connection it gives to the current thread. Before other calls, it may have none, or may choose another. */
    @SuppressWarnings("ReferenceEquality")
    Borrowed before(JdbcMethod method, Object target) {
        if (!isWrapped || (target != handle && !method.executes)) {
            return this;
        }
        boolean isConnected =
                method.executes || (driver != null && (method.name.equals("commit") || method.name.equals("rollback")));
        return new Borrowed(handle, route, isConnected ? KnownDriver.unwrapAny(handle) : null, true);
    }
}
