package dev.highlander.postgres.internal.session;

import dev.highlander.internal.access.ClosedSessions;
import dev.highlander.postgres.internal.protocol.LogInLimit;
import dev.highlander.postgres.internal.url.PoolSetup;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.postgresql.PGConnection;

/** Makes new connections. One session uses each of them and closes it. */
public interface Connector {
    /** May block for {@code timeoutMillis}. A function of the user may take longer. */
    Link connect(long timeoutMillis) throws Exception;

    /** Connects within {@code limit}, and tells it how long the attempt took by the clock {@code nanos}. */
    default Link connectWithin(LogInLimit limit, LongSupplier nanos) throws Exception {
        long began = nanos.getAsLong();
        try {
            Link link = connect(limit.millis());
            limit.succeededAfter((nanos.getAsLong() - began) / 1_000_000);
            return link;
        } catch (Exception e) {
            limit.failedAfter((nanos.getAsLong() - began) / 1_000_000);
            throw e;
        }
    }

    /** Aborts another thread's attempt to connect, if possible, and makes all later attempts fail. */
    default void cancel() {}

    /** Returns a connector to the same server that another thread may use. The server shows its sessions as {@code name}. */
    default Connector forVisitor(String name) {
        return this;
    }

    /** The user of the next connection, if that is known. This may wait for the application's provider of credentials. */
    default Optional<String> presentUser() {
        return Optional.empty();
    }

    /** The address of the server, without secrets. */
    String where();

    /** The properties that the driver gets beside the URL, as far as they are known. */
    default Properties driverProperties() {
        return new Properties();
    }

    /** The role and search path that the application's pool sets. The connections of this connector lack them. */
    default PoolSetup pool() {
        return PoolSetup.NONE;
    }

    /** The number of hosts that one attempt to connect may ask. */
    default int hosts() {
        return 1;
    }

    /**
     * A connection, and a way to end a wait on it. Closing the link ends the session even if it came from a pool, because no
     * other client may inherit the session's locks and settings.
     *
     * @param connection the connection
     * @param waker ends a wait for notifications, {@link Waker#NONE} if nothing can
     */
    record Link(Connection connection, Waker waker) implements AutoCloseable {
        /** Ends the session in an orderly way. */
        @Override
        public void close() throws SQLException {
            try {
                if (!connection.isClosed() && connection.unwrap(PGConnection.class) instanceof Connection own) {
                    own.close();
                }
            } finally {
                giveBack();
            }
        }

        /** Like {@link #close}, but ignores a failure. */
        public void discard() {
            try {
                close();
            } catch (SQLException _) {
                // Nobody needs the connection any more.
            }
        }

        /** Closes the socket without telling the server. */
        public void abort() {
            try {
                Query.abort(connection);
            } catch (SQLException | RuntimeException _) {
                // The connection is being discarded anyway.
            }
            giveBack();
        }

        /** Closes the pool's handle, or the pool would count the connection as in use for ever. */
        private void giveBack() {
            try {
                connection.close();
            } catch (SQLException | RuntimeException _) {
                // The pool will notice that the connection is closed.
            }
            ClosedSessions.add();
        }
    }

    /** Ends a wait for notifications from another thread. */
    interface Waker {
        /** This waker can't end a wait, so waits must be short. */
        Waker NONE = new Waker() {
            @Override
            public void wake() {}

            @Override
            public void mayBeWoken(boolean may) {}
        };

        void wake();

        void mayBeWoken(boolean may);
    }

    /** Takes connections from a function of the user. */
    static Connector of(Callable<Connection> source) {
        return new Connector() {
            @Override
            public Link connect(long timeoutMillis) throws Exception {
                Connection connection = source.call();
                if (connection == null) {
                    throw new RefusedException(
                            Problems.noConnection("The function that creates connections returned null."));
                }
                return new Link(connection, Waker.NONE);
            }

            @Override
            public String where() {
                return "the application's database";
            }
        };
    }
}
