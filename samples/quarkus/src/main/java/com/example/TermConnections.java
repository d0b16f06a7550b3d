package com.example;

import dev.highlander.Term;
import dev.highlander.jdbc.datasource.TermDataSource;
import io.agroal.api.AgroalPoolInterceptor;
import io.agroal.pool.ConnectionHandler;
import io.agroal.pool.wrapper.ConnectionWrapper;
import io.quarkus.logging.Log;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Aborts a singleton's connections to the default data source when its key is lost, so that a frozen database does not halt the JVM.
 *
 * <p>A wrapper around the pool is not enough, because {@code @Transactional} commits after your code has closed its connection. Do not add
 * {@code TermDataSource.of} to this bean: that wrapper would take its place, and leave the commit unguarded.
 */
@Singleton
public class TermConnections implements AgroalPoolInterceptor {
    private record Loan(Term term, Connection tied) {}

    private final Map<ConnectionHandler, Loan> loans = new ConcurrentHashMap<>();

    @Override
    public void onConnectionAcquire(Connection connection) {
        Term.current().ifPresent(term -> {
            ConnectionHandler pooled = ((ConnectionWrapper) connection).getHandler();
            try {
                // Closing a detached wrapper does not give the connection back.
                loans.put(pooled, new Loan(term, TermDataSource.tie(pooled.detachedWrapper())));
            } catch (SQLException termIsOver) {
                discard(pooled); // after an exception, Agroal would lend it out in the middle of its transaction
            }
        });
    }

    @Override
    public void onConnectionReturn(Connection connection) {
        ConnectionHandler pooled = ((ConnectionWrapper) connection).getHandler();
        Loan loan = loans.remove(pooled);
        if (loan == null) {
            return;
        }
        try {
            loan.tied().close();
            if (!loan.term().isHeld()) {
                discard(pooled); // an abort may be under way, and must not hit the next user
            }
        } catch (SQLException e) {
            discard(pooled);
        }
    }

    /** A pool that shrinks destroys a connection without returning it first. */
    @Override
    public void onConnectionDestroy(Connection connection) {
        onConnectionReturn(connection);
    }

    private static void discard(ConnectionHandler pooled) {
        pooled.setFlushOnly();
        try {
            pooled.rawConnection().abort(Runnable::run);
        } catch (SQLException e) {
            Log.warn("A connection of an ended term can't be aborted.", e);
        }
    }
}
