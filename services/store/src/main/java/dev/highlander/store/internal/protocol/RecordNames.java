package dev.highlander.store.internal.protocol;

import dev.highlander.internal.crypto.Sha256;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.util.Locale;

/** The names of records. They must never change: nodes that use different names for one key run two copies. */
public final class RecordNames {
    private static final String LIFE = "highlander-run-";
    private static final int MAX_TEXT_LENGTH = 40;
    private static final int HASH_DIGITS = 32;

    private RecordNames() {}

    /** Has some letters of the key for people, and a hash of the namespace and the key. Numeric keys have no namespace. */
    public static String ofKey(Key key, Namespace namespace) {
        Key normal = key.normal();
        String letters = normal.toString().replaceAll("[^A-Za-z0-9]", "").toLowerCase(Locale.ROOT);
        String text = letters.isEmpty() ? "" : letters.substring(0, Math.min(letters.length(), MAX_TEXT_LENGTH)) + "-";
        return "highlander-key-" + text + Sha256.of(key, namespace).substring(0, HASH_DIGITS);
    }

    public static String ofLife(String id) {
        return LIFE + id;
    }

    public static boolean isLife(String name) {
        return name.startsWith(LIFE);
    }

    /** Returns 32 hexadecimal digits of SHA-256. */
    public static String hash(String text) {
        return Sha256.of(text).substring(0, HASH_DIGITS);
    }
}
