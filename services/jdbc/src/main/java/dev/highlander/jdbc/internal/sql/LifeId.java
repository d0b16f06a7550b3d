package dev.highlander.jdbc.internal.sql;

import dev.highlander.lock.Namespace;
import java.util.UUID;

/**
 * Makes the ids of lives. The table of nodes has no column for the namespace, so an id begins with a hash of it. Such an id is a
 * UUID of version 8, with 56 random bits. It ends with the mark of a node that knows reservations. The id of an unmarked node has more
 * random bits there, or is a UUID of version 4, which names no namespace.
 */
public final class LifeId {
    private static final int HASH = 8;
    private static final int VERSION = 14;
    private static final int VARIANT = 19;
    private static final String MARK = "0be75a11";

    private LifeId() {}

    public static String random(Namespace namespace) {
        StringBuilder id = new StringBuilder(UUID.randomUUID().toString()).replace(0, HASH, hash(namespace));
        id.setCharAt(VERSION, '8');
        id.setCharAt(VARIANT, 'c');
        return id.replace(id.length() - MARK.length(), id.length(), MARK).toString();
    }

    static boolean isMarked(String life) {
        return life.endsWith(MARK);
    }

    /** An id that names no namespace may belong to any. */
    static boolean mayBeOf(String life, Namespace namespace) {
        return !life.startsWith("8", VERSION) || life.startsWith(hash(namespace));
    }

    /**
     * Whether this life clears the holder of its keys when it leaves in an orderly stop. A life whose id has another variant may only
     * delete its row.
     */
    static boolean releasesItsKeys(String life) {
        return life.startsWith("c", VARIANT);
    }

    private static String hash(Namespace namespace) {
        return KeyId.of(namespace).substring(0, HASH);
    }
}
