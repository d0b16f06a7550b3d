package dev.highlander.spring.internal.connections;

import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.jdbc.internal.connection.PublicUrl;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A handler's use of one connection, from its request until it is given back. Any thread may read it. */
final class Loan {
    private volatile DataSource source;
    private volatile @Nullable Connection connection;
    private volatile boolean hasEnded;

    Loan(DataSource source) {
        this.source = source;
    }

    /** Says that the request was passed on, as by a data source that routes by tenant and so has no URL itself. */
    void passTo(DataSource inner) {
        source = inner;
    }

    void grant(Connection taken) {
        connection = taken;
    }

    /** Says that the request has failed, or that the handler is over. */
    void end() {
        hasEnded = true;
    }

    /** Empty while the handler waits for it. */
    Optional<Connection> connection() {
        return Optional.ofNullable(connection);
    }

    /** Returns whether the loan has ended. It stays so, even if the pool opens the same object again. */
    boolean endIfClosed() {
        Connection taken = connection;
        try {
            if (taken != null && taken.isClosed()) {
                end();
            }
        } catch (SQLException | RuntimeException e) {
            end();
        }
        return hasEnded;
    }

    boolean isFrom(String url) {
        return PoolSettings.urlOf(source)
                .filter(own -> PublicUrl.isSame(own, url))
                .isPresent();
    }
}
