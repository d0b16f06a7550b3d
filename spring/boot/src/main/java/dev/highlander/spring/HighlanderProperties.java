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
 * @param backoff Waits before a child that has ended is restarted.
 * @param postgres Settings of advisory locks on Postgres.
 * @param cluster Settings of a peer cluster of the instances.
 * @param local Settings of lock files on one machine.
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
        @DefaultValue Backoff backoff,
        @DefaultValue Postgres postgres,
        @DefaultValue Cluster cluster,
        @DefaultValue Local local,
        @DefaultValue Health health) {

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
     */
    public record Postgres(
            @Nullable String url,
            @Nullable String username,
            @Nullable String password,
            @DefaultValue Map<String, String> properties,
            @Nullable String dataSource,
            @DefaultValue("false") boolean ledger,
            @Nullable String ledgerSchema) {

        /** Leaves out the URL and the password. */
        @Override
        public String toString() {
            return "Postgres[url=" + (url == null ? "none" : "given") + ", dataSource=" + dataSource + "]";
        }
    }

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
     * Settings of the health indicator.
     *
     * @param disconnectedAfter How long the lock service may be unreachable before this instance counts as down.
     */
    public record Health(@DefaultValue("30s") Duration disconnectedAfter) {}
}
