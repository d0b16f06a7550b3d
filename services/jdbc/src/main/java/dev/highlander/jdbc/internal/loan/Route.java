package dev.highlander.jdbc.internal.loan;

import dev.highlander.jdbc.internal.connection.KnownDriver;
import org.jspecify.annotations.Nullable;

/**
 * Says which calls of a connection are made on another thread. A call changes threads only if nothing else could end it.
 *
 * @param driver null if it is untested, or hidden by a wrapper
 * @param url that of all connections of the pool, or null if each has to be asked
 */
record Route(
        Detached detached,
        @Nullable KnownDriver driver,
        @Nullable String url) {
    static final Route IN_PLACE = new Route(Detached.NONE, null, null);
    static final Route UNTESTED = new Route(Detached.ALL, null, null);

    enum Detached {
        /** The code below may depend on its thread, so only the abort can end a call. */
        NONE,
        /** The few calls that can wait for something other than the driver's socket, which a cut closes. */
        BEYOND_SOCKET,
        /** Also the close, in which other pools than HikariCP may open a connection. */
        BEYOND_SOCKET_OR_CLOSE,
        /** The calls that may reach the server. */
        REMOTE,
        /** Also those that use c3p0's cache of statements, which waits for the pool's own threads. */
        REMOTE_OR_CACHED,
        ALL
    }

    boolean mayDetach() {
        return detached != Detached.NONE;
    }

    boolean endsBySocket() {
        return detached == Detached.BEYOND_SOCKET || detached == Detached.BEYOND_SOCKET_OR_CLOSE;
    }

    /** Whether {@code method} returns without the server, unless another call holds the driver's locks. */
    boolean isLocal(JdbcMethod method) {
        return driver != null
                && method.localIn.contains(driver)
                && !(detached == Detached.REMOTE_OR_CACHED && method.usesStatementCache);
    }
}
