package dev.highlander.jdbc.internal.sql;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes the id of a key in the tables. Ids are hexadecimal, because each database compares other texts by its own rules. */
public final class KeyId {
    private static final Key TEXTS = Key.of("highlander messages");

    private KeyId() {}

    /** Returns the id of a namespace in the tables of messages and notes. */
    public static String of(Namespace namespace) {
        return of(TEXTS, namespace);
    }

    /**
     * Hashes the namespace, a zero byte and the key. Numeric keys have no namespace. Tables store the result, so it must never
     * change.
     */
    public static String of(Key key, Namespace namespace) {
        Key normal = key.normal();
        String text = (normal instanceof Key.Named ? namespace.name() : "") + '\0' + normal;
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This Java runtime has no SHA-256, which every one must have.", e);
        }
    }
}
