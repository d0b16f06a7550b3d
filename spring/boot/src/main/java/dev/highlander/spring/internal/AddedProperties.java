package dev.highlander.spring.internal;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Declares the properties that {@code HighlanderProperties} lacks, because that record is released and can't get new components. Add a
 * new property here. The build derives the metadata for editors from both records, and {@link DeclaredProperties} reads the values.
 *
 * @param url URL of the lock service, such as postgres://host/database, jdbc:mysql://host/database, cluster://name or
 *     file:///directory. By default, the locks are in the application's database.
 * @param listen Where this instance answers the others, so that they take over at once if its process is killed: auto, auto:7000 for a
 *     fixed port, or an address such as 10.0.0.5:7000.
 * @param address URL at which other instances can call this one.
 * @param stopOnOutage Whether singletons stop as soon as the lock service has lost this instance's session or records. By default,
 *     they go on through an outage of up to 0.3 leases.
 * @param candidate Whether singletons may run on this instance. It can locate and call them in any case.
 * @param outlast How long a job's run goes on in an outage of the lock service. After a crash during a run, its key waits 1.25 times
 *     as long, plus the usual takeover. With 0, runs stop as loops do. By default three minutes, or the lease if that is longer.
 * @param storedRequestsOnly Whether singletons obey only drains and pauses that the lock service has stored. They then refuse each
 *     step-down and move that is sent to all instances.
 * @param callPatience How long a request to a singleton waits for an instance that runs it.
 * @param abortConnections Whether the database connections of a singleton are aborted when its key is lost.
 * @param fenceTransactions How a new holder ends the database work that earlier holders have left. By default, it ends what it can. With
 *     true, it also waits for what it can't end. False switches the fence off.
 * @param postgres Settings of advisory locks on Postgres.
 * @param jdbc Settings of SQL tables.
 * @param redis Settings of Redis.
 * @param jobs Settings of scheduled singletons.
 * @param page Settings of the page.
 */
@ConfigurationProperties("highlander")
public record AddedProperties(
        @Nullable String url,
        @DefaultValue("off") String listen,
        @Nullable String address,
        boolean stopOnOutage,
        @DefaultValue("true") boolean candidate,
        @Nullable Duration outlast,
        boolean storedRequestsOnly,
        @DefaultValue("30s") Duration callPatience,
        @DefaultValue("true") boolean abortConnections,
        @Nullable Boolean fenceTransactions,
        Postgres postgres,
        Jdbc jdbc,
        Redis redis,
        Jobs jobs,
        Page page) {

    /**
     * Settings of advisory locks on Postgres.
     *
     * @param jobRecords Overrides whether the records of jobs are stored in the table highlander_jobs. If this is not set, they are
     *     stored unless a missing permission, a connection limit or a publication is in the way. Setting false stores none.
     * @param quietHeartbeats Whether to send no notification with each heartbeat. A takeover after a freeze or a cut then takes about
     *     a lease longer.
     * @param synchronousHeartbeats Whether each heartbeat waits for the server's synchronous standbys, so that a primary that is cut
     *     off from them keeps no holder. Nothing runs while they are unavailable.
     */
    public record Postgres(boolean jobRecords, boolean quietHeartbeats, boolean synchronousHeartbeats) {}

    /**
     * Settings of SQL tables.
     *
     * @param notReplicated Whether the server of the SQL tables has no replicas and is not a replica. A new instance then skips its
     *     first wait on MySQL, MariaDB and SQL Server.
     * @param portable Whether SQL tables accept a database that Highlander does not know, and treat each reconnect as a possible
     *     failover. Each failover must then break all connections, or two copies may run.
     * @param schema Schema of the tables in which keys are kept on a SQL database. By default, where the data source finds them.
     */
    public record Jdbc(
            boolean notReplicated,
            boolean portable,
            @Nullable String schema) {}

    /**
     * Settings of Redis.
     *
     * @param servers Number of Redis servers: the primary and all its replicas. Without it, a server with a replica is refused.
     */
    public record Redis(@Nullable Integer servers) {}

    /**
     * Settings of scheduled singletons.
     *
     * @param anewEachTerm Whether fixed rates and delays of scheduled singletons begin anew whenever an instance gets their key. By
     *     default, they go on from the last run on any instance.
     */
    public record Jobs(boolean anewEachTerm) {}

    /**
     * Settings of the page.
     *
     * @param showOutput Whether the dashboard shows the exceptions of jobs and the output of agents' commands. Both may hold secrets.
     */
    public record Page(boolean showOutput) {}
}
