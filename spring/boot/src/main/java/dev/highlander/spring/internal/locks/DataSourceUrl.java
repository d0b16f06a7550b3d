package dev.highlander.spring.internal.locks;

import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.spring.ApplicationDatabase;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.util.ClassUtils;

/** Reads the URL of a data source with {@code highlander-jdbc}, if the application has that module. */
public final class DataSourceUrl {
    private static final boolean READABLE =
            ClassUtils.isPresent("dev.highlander.jdbc.JdbcLocks", DataSourceUrl.class.getClassLoader());

    private DataSourceUrl() {}

    /** Returns the database without user and password, or nothing if its URL can't be read. */
    public static Optional<ApplicationDatabase> of(DataSource source) {
        return READABLE
                ? PoolSettings.urlOf(source).map(url -> new ApplicationDatabase(url, null, null))
                : Optional.empty();
    }
}
