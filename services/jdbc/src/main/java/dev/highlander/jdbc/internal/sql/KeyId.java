package dev.highlander.jdbc.internal.sql;

import dev.highlander.internal.crypto.Sha256;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;

/** Computes the id of a key in the tables. Ids are hexadecimal, because each database compares other texts by its own rules. */
public final class KeyId {
    private static final Key TEXTS = Key.of("highlander messages");

    private KeyId() {}

    /** Returns the id of a namespace in the tables of messages and notes. */
    public static String of(Namespace namespace) {
        return of(TEXTS, namespace);
    }

    /** Returns the id under which the table of jobs has the records about the keys of a namespace. */
    static String ofKeyRecords(Namespace namespace) {
        return of(Key.of("highlander keys"), namespace);
    }

    public static String of(Key key, Namespace namespace) {
        return Sha256.of(key, namespace);
    }
}
