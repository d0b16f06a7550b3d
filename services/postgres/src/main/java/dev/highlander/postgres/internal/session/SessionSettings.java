package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.schema.Channels;
import org.jspecify.annotations.Nullable;

/**
 * The settings that all sessions of a node share.
 *
 * @param keepsLedger whether the node keeps the ledger of the namespace
 * @param schema the schema of the ledger; null for any that has it, or else the first of the search path in which it may
 *     be created
 * @param synchronous whether heartbeats wait for the standbys that the server's commits wait for
 * @param quiet whether heartbeats are never announced
 * @param stopsOnOutage whether every hold ends with its session
 * @param pool the role and the schemas of the application's pool
 */
public record SessionSettings(
        Node node,
        Namespace namespace,
        Lease lease,
        boolean keepsLedger,
        @Nullable String schema,
        boolean synchronous,
        boolean quiet,
        boolean stopsOnOutage,
        PoolRights pool) {
    /** A synchronous heartbeat is never announced, because all notifications of the server would wait for its standbys. */
    public boolean announcesBeats() {
        return !quiet && !synchronous;
    }

    LockId leaseLock() {
        return Channels.leaseLock(namespace, lease, keepsLedger);
    }

    /** How long a statement may wait for another session's lock on a table. The session survives that wait. */
    long lockMillis() {
        return lease.replyLimit() / 2_000_000;
    }

    String channel() {
        return Channels.channel(namespace);
    }
}
