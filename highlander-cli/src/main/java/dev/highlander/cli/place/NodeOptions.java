package dev.highlander.cli.place;

import dev.highlander.cli.input.Converters;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how this node takes part. */
public final class NodeOptions {
    @Option(
            names = "--node",
            paramLabel = "NAME",
            order = 20,
            description = "The name of this node. Default: host:pid.")
    private @Nullable Node node;

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            order = 21,
            description = {
                "How long a node may keep working without an answer from the lock service. A longer lease means slower takeovers. Default: 10s.",
                "On Postgres without --ledger and in a peer cluster, all nodes need the same lease. After a failure, another node usually"
                        + " starts within about 1.5 leases."
            })
    private @Nullable Lease lease;

    @Option(
            names = "--ledger",
            paramLabel = "SCHEMA",
            arity = "0..1",
            fallbackValue = "true",
            order = 22,
            converter = LedgerOption.Converter.class,
            preprocessor = LedgerOption.Attached.class,
            description =
                    "On Postgres, record each holder of a key in a table, the ledger. Without SCHEMA, highlander searches for that table. Give this option on all nodes, or on none. Default: false.")
    private LedgerOption ledger = LedgerOption.NONE;

    @Option(
            names = "--job-records",
            order = 22,
            description =
                    "On Postgres, store job records even if the role has a low connection limit or the table would be replicated by a publication. With =false, store none. By default, agents store them, and so does run with --once-per, --if-free or --time-limit.")
    private @Nullable Boolean jobRecords;

    @Option(
            names = "--quiet-heartbeats",
            order = 22,
            description =
                    "On Postgres, send no NOTIFY with each heartbeat. A takeover after a freeze or a network cut then takes"
                            + " about a lease longer. Other nodes need not have this option.")
    @SuppressWarnings("UnusedVariable") // a ServiceSwitch is read by its name
    private boolean quietHeartbeats;

    @Option(
            names = "--synchronous-heartbeats",
            order = 22,
            description =
                    "On Postgres, let each heartbeat wait for the synchronous standbys. A node then loses its keys if its primary is cut off from them, and nothing runs while they are down.")
    @SuppressWarnings("UnusedVariable") // a ServiceSwitch is read by its name
    private boolean synchronousHeartbeats;

    @Option(
            names = "--stop-on-outage",
            order = 22,
            description =
                    "Stop the command as soon as the lock service has lost this node's session or records. By default,"
                            + " the command goes on through an outage of up to 0.3 leases.")
    @SuppressWarnings("UnusedVariable") // a ServiceSwitch is read by its name
    private boolean stopOnOutage;

    @Option(
            names = "--connect-timeout",
            paramLabel = "TIME",
            order = 23,
            converter = Converters.OfLimit.class,
            description = "The time limit for the first connection to the lock service; 0 means no limit. Later outages"
                    + " never end highlander. Default: 30s, or 1m in a peer cluster.")
    private @Nullable Duration connectTimeout;

    @Option(
            names = "--stored-requests-only",
            order = 26,
            description =
                    "Obey a drain or pause only if the lock service has stored it, and refuse step-down and move. On"
                            + " Postgres without --ledger, and in a cluster, this refuses every request.")
    private boolean storedRequestsOnly;

    public boolean storedRequestsOnly() {
        return storedRequestsOnly;
    }

    public Node node() {
        return node == null ? Node.here() : node;
    }

    public Optional<Lease> lease() {
        return Optional.ofNullable(lease);
    }

    LedgerOption ledger() {
        return ledger;
    }

    Optional<Boolean> jobRecords() {
        return Optional.ofNullable(jobRecords);
    }

    /** Makes {@code --job-records=false} the default. */
    public void haveNoJob() {
        jobRecords = jobRecords().orElse(false);
    }

    /** Implies {@code --job-records}. */
    public void needJobRecords() {
        jobRecords = true;
    }

    public boolean keepsLedger() {
        return ledger.kept();
    }

    /** The time limit for the first connection. Zero means no limit. A peer that finds nobody waits for up to 30 s before it is connected. */
    public Duration connectTimeout(LockServiceClient client) {
        return connectTimeout != null ? connectTimeout : Duration.ofSeconds(client.isPeerToPeer() ? 60 : 30);
    }
}
