package dev.highlander.postgres.internal.schema;

import dev.highlander.internal.crypto.Sha256;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.protocol.LockId;
import java.util.HexFormat;
import java.util.List;

/** The names that all nodes of a namespace share. They must never change, or old and new versions would not see each other. */
public final class Channels {

    private static final Key.Named NODES = new Key.Named("highlander nodes");

    private Channels() {}

    /** The notification channel. It contains a hash, so that no namespace needs quoting or is too long. */
    public static String channel(Namespace namespace) {
        return "highlander_" + hash(namespace);
    }

    /** Sixteen hexadecimal digits that stand for the namespace. */
    public static String hash(Namespace namespace) {
        return LockId.of(NODES, namespace).wire();
    }

    /** The first number of the lock that every node of a namespace shares. */
    public static int nodes(Namespace namespace) {
        return LockId.of(NODES, namespace).classId();
    }

    /**
     * The lock that the nodes of a namespace share if they obey reservations. Its first number must differ from {@link #nodes}, or other
     * nodes would take its second number for a lease.
     */
    public static LockId reservationMark(Namespace namespace) {
        LockId nodes = LockId.of(NODES, namespace);
        return new LockId(~nodes.classId(), nodes.objId(), true);
    }

    /** The mark of a node that may use the table of records only in {@code schemas}, oldest table first. It never equals the full mark. */
    public static LockId reservationMark(Namespace namespace, List<String> schemas) {
        LockId full = reservationMark(namespace);
        int hash = HexFormat.fromHexDigits(Sha256.of(String.join("\0", schemas)), 0, 8);
        return new LockId(full.classId(), full.objId() ^ (hash | 1), true);
    }

    /**
     * The lock that every node of a namespace shares. Its second number is the lease in milliseconds, negative for a node
     * that keeps the ledger. So nodes with and without a ledger detect each other.
     */
    public static LockId leaseLock(Namespace namespace, Lease lease, boolean ledger) {
        int millis = (int) lease.length().toMillis();
        return new LockId(nodes(namespace), ledger ? -millis : millis, true);
    }
}
