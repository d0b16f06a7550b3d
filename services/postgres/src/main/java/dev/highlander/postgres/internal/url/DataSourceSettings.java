package dev.highlander.postgres.internal.url;

import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.jdbc.internal.connection.PoolSettings.LogIn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Properties;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;
import org.postgresql.ds.common.BaseDataSource;

/** Turns the settings of a data source into a URL of Postgres. Connects only for a URL of Testcontainers, which hides the address. */
public final class DataSourceSettings {
    private DataSourceSettings() {}

    /** Reads {@code source}, or the data source that it wraps. Returns nothing if neither has a URL. */
    public static Optional<ParsedUrl> read(DataSource source) {
        return PoolSettings.of(source, BaseDataSource.class).map(DataSourceSettings::parse);
    }

    /** Reads the role and the search path that {@code source} gives its connections. */
    public static PoolSetup setup(DataSource source) {
        return setup(PoolSettings.of(source, BaseDataSource.class).orElse(null));
    }

    private static PoolSetup setup(@Nullable PoolSettings settings) {
        if (settings == null) {
            return PoolSetup.NONE;
        }
        PoolSetup inner = setup(settings.inner());
        return settings.schema().map(inner::inSchema).orElse(inner).after(String.join("\n;", settings.initialSql()));
    }

    private static ParsedUrl parse(PoolSettings settings) {
        Properties beside = properties(settings.logIn());
        PoolSettings inner = settings.inner();
        if (inner != null) {
            ParsedUrl wrapped = parse(inner);
            Properties all = wrapped.properties();
            all.putAll(beside); // the user of a wrapper wins
            return wrapped.withProperties(all);
        }
        if (!ContainerUrl.isOne(settings.url())) {
            return DatabaseUrlParser.parse(settings.url(), System.getenv(), beside);
        }
        try (Connection connection = settings.source().getConnection()) {
            return ContainerUrl.read(settings.url(), connection);
        } catch (SQLException e) {
            throw PoolSettings.unreadable(settings.source(), "the address of its container can't be read", e);
        }
    }

    private static Properties properties(LogIn logIn) {
        Properties all = new Properties();
        logIn.properties().forEach((name, value) -> all.setProperty(name.toString(), value.toString()));
        setUnlessBlank(all, PGProperty.USER, logIn.user());
        setUnlessBlank(all, PGProperty.PASSWORD, logIn.password());
        return all;
    }

    private static void setUnlessBlank(Properties in, PGProperty property, @Nullable String value) {
        if (value != null && !value.isBlank()) {
            property.set(in, value);
        }
    }
}
