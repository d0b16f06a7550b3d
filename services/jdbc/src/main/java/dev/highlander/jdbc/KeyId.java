package dev.highlander.jdbc;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The name of a key in the table. Databases compare texts by rules of their own, but not hexadecimal digits. */
final class KeyId {
    private KeyId() {}

    /** SHA-256 over the namespace, a zero byte and the key. Numbers are in no namespace. */
    static String of(Key key, Namespace namespace) {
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
