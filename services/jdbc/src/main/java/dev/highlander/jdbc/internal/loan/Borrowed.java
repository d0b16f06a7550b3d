package dev.highlander.jdbc.internal.loan;

import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/**
 * A connection as its data source has returned it.
 *
 * @param driver the driver's own connection behind the handle; null if it is not known
 * @param isWrapped whether code between handle and driver may choose another connection of the driver for each statement
 */
record Borrowed(Connection handle, Route route, @Nullable Connection driver, boolean isWrapped) {
    Borrowed(Connection handle, Route route) {
        this(handle, route, null, false);
    }

    /** Asks the wrapper which connection it gives to the current thread. */
    Borrowed withCurrentDriver() {
        return new Borrowed(handle, route, KnownDriver.unwrapAny(handle), true);
    }
}
