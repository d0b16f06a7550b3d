package dev.highlander.internal.crypto;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes SHA-256, as 64 hexadecimal digits. */
public final class Sha256 {
    private Sha256() {}

    /**
     * Hashes the namespace, a zero byte and the key. Numeric keys have no namespace. Tables and stores identify a key by the
     * result, so it must never change.
     */
    public static String of(Key key, Namespace namespace) {
        Key normal = key.normal();
        return of((normal instanceof Key.Named ? namespace.name() : "") + '\0' + normal);
    }

    public static String of(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(
                    "This Java runtime has no SHA-256, although the Java specification requires it.", e);
        }
    }
}
