package dev.highlander.spring;

import dev.highlander.WhenStuck;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.SmartLifecycle;

/**
 * The properties under {@code highlander}.
 *
 * <p>Some properties, such as those of Redis, prevent the start only if this instance uses them. Otherwise a value that can't be read
 * appears here as the default.
 *
 * @param enabled Whether Highlander runs singletons and claims keys.
 * @param locks Kind of lock service. By default, the application's database.
 * @param namespace Name that separates the keys from those of other applications. Must be the same on all instances.
 * @param node Name of this instance, at most 63 bytes. By default, host and process id.
 * @param lease How long an instance may keep working without an answer from the lock service. By default, ten seconds, or the time
 *     of the failure detection in a cluster. On Postgres without a ledger and in a cluster, all instances need the same lease.
 * @param whenStuck Reaction to a child that goes on after its key is lost: halt the JVM before another instance starts the
 *     child, or report it. By default, halt if the locks promise never two, unless a debugger has launched the JVM.
 * @param standAside How long an instance leaves a child to others after the child has ended repeatedly on it.
 * @param phase Lifecycle phase of the singletons. By default, they start last and stop first, but runs may finish while the
 *     web server shuts down. If this is set, runs end in this phase too.
 * @param url URL of the lock service, such as postgres://host/database, jdbc:mysql://host/database, cluster://name or
 *     file:///directory. By default, the locks are in the application's database.
 * @param listen Where this instance answers the others, so that they take over at once if its process is killed: auto, auto:7000 for a
 *     fixed port, or an address such as 10.0.0.5:7000.
 * @param address URL at which other instances can call this one. The port 0 stands for that of the web server.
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
 * @param backoff Waits before a child that has ended is restarted.
 * @param postgres Settings of advisory locks on Postgres.
 * @param jdbc Settings of SQL tables.
 * @param redis Settings of Redis.
 * @param cluster Settings of a peer cluster of the instances.
 * @param local Settings of lock files on one machine.
 * @param jobs Settings of scheduled singletons.
 * @param page Settings of the page.
 * @param health Settings of the health indicator.
 */
@ConfigurationProperties("highlander")
public record HighlanderProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable LockService locks,
        @DefaultValue("default") String namespace,
        @Nullable String node,
        @Nullable Duration lease,
        @Nullable WhenStuck whenStuck,
        @DefaultValue("1m") Duration standAside,
        @DefaultValue("" + SmartLifecycle.DEFAULT_PHASE) int phase,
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
        @DefaultValue Backoff backoff,
        @DefaultValue Postgres postgres,
        @DefaultValue Jdbc jdbc,
        @DefaultValue Redis redis,
        @DefaultValue Cluster cluster,
        @DefaultValue Local local,
        @DefaultValue Jobs jobs,
        @DefaultValue Page page,
        @DefaultValue Health health) {

    /** Leaves out the URL, which may have a password. */
    @Override
    public String toString() {
        return "HighlanderProperties[locks=" + locks + ", url=" + (url == null ? "none" : "given") + ", namespace="
                + namespace + "]";
    }

    /** The kinds of lock service that come with Highlander. */
    public enum LockService {
        /** Session advisory locks of a Postgres server. */
        POSTGRES,
        /** The instances themselves, as a cluster of peers, without a server. */
        CLUSTER,
        /** Lock files, for instances on one machine. */
        LOCAL,
        /** Tables of the application's database, whatever kind it is. */
        JDBC,
        /** Leases in the namespace of this pod. */
        KUBERNETES,
        /** The Redis or Valkey that spring.data.redis names. */
        REDIS,
        /** The MongoDB that Spring Boot connects the application to. */
        MONGODB
    }

    /**
     * Waits before restarts.
     *
     * @param first Wait before the first restart. Each further wait is twice as long.
     * @param longest Longest wait before a restart.
     */
    public record Backoff(
            @DefaultValue("1s") Duration first,
            @DefaultValue("1m") Duration longest) {}

    /**
     * Settings of advisory locks on Postgres. By default, the locks are in the application's own database.
     *
     * @param url URL of the database, in any of the usual forms of DATABASE_URL.
     * @param username Role to log in as.
     * @param password Password of the role.
     * @param properties Further properties of the Postgres driver.
     * @param dataSource Name of the data source bean whose settings are copied, if there are several.
     * @param ledger Whether to record each term in a table. An instance then starts at once if the table proves that the
     *     earlier holder stopped. Must be the same on all instances of a namespace.
     * @param ledgerSchema Schema of the ledger. By default, the schema that already has it, or the first of the search path.
     * @param jobRecords Overrides whether the records of jobs are stored in the table highlander_jobs. If this is not set, they are
     *     stored unless a missing permission, a connection limit or a publication is in the way. Setting false stores none.
     * @param quietHeartbeats Whether to send no notification with each heartbeat. A takeover after a freeze or a cut then takes about
     *     a lease longer.
     * @param synchronousHeartbeats Whether each heartbeat waits for the server's synchronous standbys, so that a primary that is cut
     *     off from them keeps no holder. Nothing runs while they are unavailable.
     */
    public record Postgres(
            @Nullable String url,
            @Nullable String username,
            @Nullable String password,
            @DefaultValue Map<String, String> properties,
            @Nullable String dataSource,
            @DefaultValue("false") boolean ledger,
            @Nullable String ledgerSchema,
            @Nullable Boolean jobRecords,
            boolean quietHeartbeats,
            boolean synchronousHeartbeats) {

        /** Leaves out the URL and the password. */
        @Override
        public String toString() {
            return "Postgres[url=" + (url == null ? "none" : "given") + ", dataSource=" + dataSource + "]";
        }
    }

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
     * Settings of a peer cluster of the instances.
     *
     * @param name Name of the cluster. By default, the name of the application.
     * @param peers Addresses of other instances, as host:port. One of them must be running whenever an instance starts.
     * @param bind Address at which others reach this instance, as host:port. By default, loopback, which serves only this
     *     machine.
     * @param secret Secret that the instances share, at least 16 characters. Required beyond this machine.
     * @param insecure Whether the instances may talk without encryption and authentication beyond this machine.
     * @param quorum Number of instances that a grant needs: more than half of the most that may ever run. With 0, each side of a
     *     network split runs a copy. Required, unless the instance is bound to loopback.
     * @param detection How soon a silent instance is given up. Must be the same on all instances.
     */
    public record Cluster(
            @Nullable String name,
            @DefaultValue List<String> peers,
            @Nullable String bind,
            @Nullable String secret,
            @DefaultValue("false") boolean insecure,
            @Nullable Integer quorum,
            @DefaultValue("normal") Detection detection) {

        /** How soon a silent instance is given up. */
        public enum Detection {
            /** After two seconds. */
            QUICK,
            /** After five seconds. */
            NORMAL,
            /** After twenty seconds. */
            PATIENT
        }

        /** Leaves out the secret. */
        @Override
        public String toString() {
            return "Cluster[name=" + name + ", peers=" + peers + ", bind=" + bind + ", quorum=" + quorum + "]";
        }
    }

    /**
     * Settings of lock files.
     *
     * @param directory Directory of the lock files. By default, this user's own below the directory for temporary files.
     */
    public record Local(@Nullable String directory) {}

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

    /**
     * Settings of the health indicator.
     *
     * @param disconnectedAfter How long the lock service may be unreachable before this instance counts as down.
     */
    public record Health(@DefaultValue("30s") Duration disconnectedAfter) {}
}
