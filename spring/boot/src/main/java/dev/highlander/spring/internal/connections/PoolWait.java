package dev.highlander.spring.internal.connections;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.util.ClassUtils;

/** For how long a pool may keep a singleton that asks it for a connection, although that is interrupted. */
final class PoolWait {
    static final boolean HIKARI =
            ClassUtils.isPresent("com.zaxxer.hikari.HikariDataSource", PoolWait.class.getClassLoader());

    private PoolWait() {}

    /**
     * Empty if {@code source} is no pool that is known, or if the wait ends with the term.
     *
     * @param tied whether {@link TermConnections} or the application gives its connections
     */
    static Optional<Duration> of(DataSource source, boolean tied) {
        return HIKARI ? Hikari.of(source, tied) : Optional.empty();
    }

    /** Apart, so that nothing of it is loaded where it is absent. */
    private static final class Hikari {
        /**
         * It tries out one idle connection after the other, and looks at the time when each turned out to be dead, but not
         * for an interrupt.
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
            } catch (SQLException | RuntimeException | LinkageError e) {
                return Optional.empty(); // it does not tell
            }
        }
    }
}
