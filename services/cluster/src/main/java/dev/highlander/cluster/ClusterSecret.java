package dev.highlander.cluster;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Map;
import javax.annotation.concurrent.GuardedBy;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The secret that the nodes of a cluster share. It keeps the keys that it derives, because deriving one is slow by design. */
final class ClusterSecret {
    private static final int ITERATIONS = 200_000;

    private final String text;

    @GuardedBy("this")
    private final Map<String, SecretKey> keys = new HashMap<>();

    ClusterSecret(String text) {
        this.text = text;
    }

    synchronized SecretKey keyOf(String cluster) {
        return keys.computeIfAbsent(cluster, this::derive);
    }

    private SecretKey derive(String cluster) {
        byte[] salt = cluster.getBytes(StandardCharsets.UTF_8);
        try {
            PBEKeySpec spec = new PBEKeySpec(text.toCharArray(), salt, ITERATIONS, 256);
            byte[] derived = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
            return new SecretKeySpec(derived, "AES");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This Java runtime can't derive a key from a secret.", e);
        }
    }
}
