package dev.highlander.store.internal.protocol;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;

/** The names of records. They must never change: nodes that use different names for one key run two copies. */
public final class RecordNames {
    private static final String LIFE = "highlander-run-";
    private static final int LONGEST_TEXT = 40;

    private RecordNames() {}

    /** Has some letters of the key for people, and a hash of the namespace and the key. Numeric keys have no namespace. */
    public static String ofKey(Key key, Namespace namespace) {
        Key normal = key.normal();
        String letters = normal.toString().replaceAll("[^A-Za-z0-9]", "").toLowerCase(Locale.ROOT);
        String text = letters.isEmpty() ? "" : letters.substring(0, Math.min(letters.length(), LONGEST_TEXT)) + "-";
        return "highlander-key-" + text + hash((normal instanceof Key.Named ? namespace.name() : "") + '\0' + normal);
    }

    public static String ofLife(String id) {
        return LIFE + id;
    }

    public static boolean isLife(String name) {
        return name.startsWith(LIFE);
    }

    /** Returns 32 hexadecimal digits of SHA-256. */
    public static String hash(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This Java runtime has no SHA-256, which every one must have.", e);
        }
    }
}
