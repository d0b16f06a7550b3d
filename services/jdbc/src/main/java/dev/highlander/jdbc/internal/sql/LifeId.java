package dev.highlander.jdbc.internal.sql;

import dev.highlander.lock.Namespace;
import java.util.UUID;

/**
 * Makes the ids of lives. The table of nodes has no column for the namespace, so an id begins with a hash of it. Such an id is a
 * UUID of version 8, with 90 random bits. Nodes of 0.2.0 and earlier use version 4.
 */
public final class LifeId {
    private static final int HASH = 8;
    private static final int VERSION = 14;

    private LifeId() {}

    public static String random(Namespace namespace) {
        StringBuilder id = new StringBuilder(UUID.randomUUID().toString()).replace(0, HASH, hash(namespace));
        id.setCharAt(VERSION, '8');
        return id.toString();
    }

    /** An id that names no namespace may belong to any. */
    static boolean mayBeOf(String life, Namespace namespace) {
        return !life.startsWith("8", VERSION) || life.startsWith(hash(namespace));
    }

    private static String hash(Namespace namespace) {
        return KeyId.of(namespace).substring(0, HASH);
    }
}
