package dev.highlander.jdbc.internal.loan;

import dev.highlander.jdbc.internal.connection.KnownDriver;
import java.sql.Connection;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Says which calls of a connection are made on another thread. A call changes threads only if nothing else could end it.
 *
 * @param driver null if it is untested, or hidden by a wrapper
 * @param mayCloseSlowly whether the connection is to Postgres, and may be encrypted
 */
record Route(Detached detached, @Nullable KnownDriver driver, boolean mayCloseSlowly) {
    static final Route IN_PLACE = new Route(Detached.NONE, null, false);
    static final Route UNTESTED = new Route(Detached.ALL, null, false);

    enum Detached {
        /** The code below may depend on its thread, so only the abort can end a call. */
        NONE,
        /** The few calls that an abort may not end, or that an interrupt would break. */
        UNABORTABLE,
        /** The calls that may reach the server. */
        REMOTE,
        /** Also those that use c3p0's cache of statements, which waits for the pool's own threads. */
        REMOTE_OR_CACHED,
        ALL
    }

    /**
     * The table of the tested combinations. Other pools than HikariCP test or replace a connection inside the call that has failed, or let
     * the abort wait. The abort of MariaDB's driver first logs in to the silent server, and that of H2 does nothing.
     */
    static Route of(KnownPool pool, KnownDriver driver, boolean mayBeEncrypted) {
        Detached detached = switch (pool) {
            case HIKARI ->
                switch (driver) {
                    case POSTGRES, MYSQL -> Detached.UNABORTABLE;
                    case MARIADB, H2 -> Detached.REMOTE;
                };
            case TOMCAT, DBCP, UNPOOLED -> Detached.REMOTE;
            case C3P0 -> Detached.REMOTE_OR_CACHED;
        };
        return new Route(detached, driver, driver == KnownDriver.POSTGRES && mayBeEncrypted);
    }

    boolean mayDetach() {
        return detached != Detached.NONE;
    }

    boolean trustsAbort() {
        return detached == Detached.UNABORTABLE;
    }

    /** Whether {@code method} returns without the server, unless another call holds the driver's locks. */
    boolean isLocal(JdbcMethod method) {
        return driver != null
                && method.localIn.contains(driver)
                && !(detached == Detached.REMOTE_OR_CACHED && method.usesStatementCache);
    }

    /** Whether an abort ends this call of the current thread, unless another call holds the driver's locks or has filled the socket. */
    boolean isAbortable(Connection connection, Object target, JdbcMethod method, long requestBytes) {
        return method.isOrdinary
                // The abort of a TLS socket waits for its writer, and no abort ends the read of a stream parameter.
                && requestBytes < RequestSize.LARGE_BYTES
                && isAbortable(connection)
                // After its timeout, a statement awaits the answer to the driver's own cancel, even if it is aborted.
                && !(method.executes
                        && OwnQuestion.ask((Statement) target, Statement.class, Statement::getQueryTimeout) != 0);
    }

    /** The same for a small statement without a timeout. */
    boolean isAbortable(Connection connection) {
        return trustsAbort()
                // An interrupt closes the socket of a virtual thread, so a graceful stop would break its statement.
                && !Thread.currentThread().isVirtual()
                // After a socket timeout, the close of a TLS socket waits as long again, even if it is aborted.
                && !(mayCloseSlowly
                        && OwnQuestion.ask(connection, Connection.class, Connection::getNetworkTimeout) != 0);
    }
}
