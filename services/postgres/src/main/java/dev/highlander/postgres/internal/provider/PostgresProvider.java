package dev.highlander.postgres.internal.provider;

import dev.highlander.lock.LockSettings;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.postgres.internal.job.PostgresJobRecords;
import dev.highlander.spi.Listen;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider;
import dev.highlander.spi.ServiceUrl;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Provides advisory locks of Postgres, for every usual form of {@code DATABASE_URL}. */
public final class PostgresProvider implements LockServiceProvider {
    /** Called by the service loader. */
    public PostgresProvider() {}

    @Override
    public String name() {
        return "postgres";
    }

    /**
     * Also accepts forms that the parser refuses later, such as R2DBC URLs or a whole psql command. The parser's error is
     * more helpful.
     */
    @Override
    public boolean accepts(String url) {
        return Pattern.compile(
                        "(?i)((jdbc|r2dbc):([a-z0-9-]+:){0,4})?(postgres|postgresql|postgis)[:+]|psql |[a-z_]+\\s*=")
                .matcher(url)
                .lookingAt();
    }

    @Override
    public String example() {
        return "postgres://user@host/database";
    }

    @Override
    public Set<String> settings() {
        return Set.of(
                "ledger",
                "ledger-schema",
                "job-records",
                "quiet-heartbeats",
                "stop-on-outage",
                "synchronous-heartbeats",
                "user",
                "password",
                "application",
                Listen.SETTING);
    }

    /**
     * Returns a builder with the values of {@link #settings()}, except {@code listen}, which depends on the program. Spring Boot
     * starts from it too, so a setting means the same with a data source as with a URL.
     */
    public static PostgresLocks.Builder builder(ServiceUrl settings) {
        PostgresLocks.Builder builder = PostgresLocks.builder();
        if (settings.isOn("ledger")) {
            settings.get("ledger-schema").ifPresentOrElse(builder::ledger, builder::ledger);
        }
        if (settings.get("job-records").isPresent()) {
            builder.jobRecords(settings.isOn("job-records"));
        }
        if (settings.isOn("stop-on-outage")) {
            builder.stopOnOutage();
        }
        if (settings.isOn("quiet-heartbeats")) {
            builder.quietHeartbeats();
        }
        if (settings.isOn("synchronous-heartbeats")) {
            builder.synchronousHeartbeats();
        }
        settings.get("user").ifPresent(builder::user);
        settings.get("password").ifPresent(builder::password);
        settings.get("application").ifPresent(builder::application);
        return builder;
    }

    /**
     * Connects for a front end.
     *
     * @param schemas the application's schemas, into which the table of jobs may go if the search path permits none
     * @param jobRecordsHint tells the user how to turn the records of jobs on
     */
    public static PostgresLocks connect(PostgresLocks.Builder builder, List<String> schemas, String jobRecordsHint) {
        PostgresLocks locks = builder.connect();
        if (locks.jobRecords() instanceof PostgresJobRecords records) {
            records.fallBackOn(schemas);
            records.adviseWith(jobRecordsHint);
        }
        return locks;
    }

    @Override
    public LockService configure(LockSettings settings, Context context) {
        return PostgresService.of(settings, context);
    }
}
