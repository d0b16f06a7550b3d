package dev.highlander.spring.internal.locks;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.DatabaseUrl;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.spi.Listen;
import dev.highlander.spring.ApplicationDatabase;
import dev.highlander.spring.HighlanderProperties;
import java.util.Properties;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Opens advisory locks with the properties {@code highlander.postgres.*}. A separate class,
 * because highlander-postgres may be absent.
 */
public final class PostgresService {
    private final HighlanderProperties.Postgres settings;
    private final boolean jobRecords;
    private final boolean quietHeartbeats;
    private final Listen listen;
    private final @Nullable String application;
    private final Lease lease;
    private final Namespace namespace;
    private final Node node;

    PostgresService(
            HighlanderProperties.Postgres settings,
            boolean jobRecords,
            boolean quietHeartbeats,
            Listen listen,
            @Nullable String application,
            Lease lease,
            Namespace namespace,
            Node node) {
        this.settings = settings;
        this.jobRecords = jobRecords;
        this.quietHeartbeats = quietHeartbeats;
        this.listen = listen;
        this.application = application;
        this.lease = lease;
        this.namespace = namespace;
        this.node = node;
    }

    /**
     * Whether {@code source} leads to Postgres. False if it hides its settings.
     *
     * @throws IllegalArgumentException if it leads to another kind of database
     */
    public static boolean isPostgres(DataSource source) {
        return DatabaseUrl.of(source).isPresent();
    }

    Locks open(DataSource source) {
        return open(PostgresLocks.builder().dataSource(source), new Properties());
    }

    Locks open(ApplicationDatabase database) {
        DatabaseUrl url = DatabaseUrl.parse(database.url());
        return open(PostgresLocks.builder().url(url), logIn(database, url));
    }

    private static Properties logIn(ApplicationDatabase database, DatabaseUrl url) {
        Properties logIn = new Properties();
        set(logIn, "user", database.user());
        set(logIn, "password", database.password());
        logIn.keySet().removeAll(url.properties().keySet()); // the driver prefers the URL's values too
        return logIn;
    }

    /** Lets the properties {@code highlander.postgres.*} override the application's settings. */
    private Properties preferred(Properties driver) {
        driver.putAll(settings.properties());
        set(driver, "user", settings.username());
        set(driver, "password", settings.password());
        return driver;
    }

    private Locks open(PostgresLocks.Builder where, Properties driver) {
        PostgresLocks.Builder builder = where.properties(preferred(driver))
                .lease(lease)
                .namespace(namespace)
                .node(node)
                .listen(listen)
                .jobRecordsHint("Set highlander.postgres.job-records=true.");
        if (jobRecords) {
            builder = builder.jobRecords();
        }
        if (quietHeartbeats) {
            builder = builder.quietHeartbeats();
        }
        if (application != null && !application.isBlank()) {
            builder = builder.application(application);
        }
        String schema = settings.ledgerSchema();
        if (settings.ledger()) {
            builder = schema == null || schema.isBlank() ? builder.ledger() : builder.ledger(schema);
        }
        return builder.connect();
    }

    private static void set(Properties driver, String name, @Nullable String value) {
        if (value != null) {
            driver.setProperty(name, value);
        }
    }
}
