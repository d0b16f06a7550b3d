package dev.highlander.spring.internal.connections;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.jdbc.internal.loan.Detaching;
import dev.highlander.jdbc.internal.loan.KnownPool;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.util.ClassUtils;

/** Tells how long a pool may block an interrupted singleton that asks for a connection. */
final class PoolWait {
    static final boolean HIKARI =
            ClassUtils.isPresent("com.zaxxer.hikari.HikariDataSource", PoolWait.class.getClassLoader());

    private PoolWait() {}

    /**
     * Returns the longest wait. Empty if {@code source} is not a known pool, or if the wait ends with the term.
     *
     * @param tied whether the connections are tied to terms, by {@link TermConnections} or by the application
     */
    static Optional<Duration> of(DataSource source, boolean tied) {
        return HIKARI ? Hikari.of(source, tied) : Optional.empty();
    }

    /** Returns the known pool inside {@code source}, unless a singleton's wait for it ends with the term. */
    static Optional<DataSource> hiddenIn(DataSource source) {
        try {
            PoolSettings layer = PoolSettings.of(source).orElse(null);
            while (layer != null && !layer.source().isWrapperFor(Detaching.class)) {
                KnownPool pool = KnownPool.of(layer.source().getClass());
                if (pool != null && pool != KnownPool.UNPOOLED) {
                    return Optional.of(layer.source());
                }
                layer = layer.inner();
            }
            return Optional.empty();
        } catch (SQLException | RuntimeException _) {
            return Optional.empty(); // the wrapper does not tell what it wraps
        }
    }

    /** A separate class, because HikariCP may be absent. */
    private static final class Hikari {
        /**
         * HikariCP validates its idle connections one by one. After each dead connection it checks its timeout, but not the
         * interrupt flag.
         */
        static Optional<Duration> of(DataSource source, boolean tied) {
            try {
                if (!(source instanceof HikariDataSource) && !source.isWrapperFor(HikariDataSource.class)) {
                    return Optional.empty();
                }
                HikariDataSource pool =
                        source instanceof HikariDataSource itself ? itself : source.unwrap(HikariDataSource.class);
                if (tied && ClassUtils.getUserClass(pool) == HikariDataSource.class) {
                    return Optional.empty();
                }
                return Optional.of(
                        Duration.ofMillis(Math.addExact(pool.getConnectionTimeout(), pool.getValidationTimeout())));
            } catch (SQLException | RuntimeException | LinkageError _) {
                return Optional.empty(); // the pool hides its settings
            }
        }
    }
}
