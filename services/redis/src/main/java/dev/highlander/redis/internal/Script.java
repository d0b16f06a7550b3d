package dev.highlander.redis.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Objects;

/** The script that carries out each request, and the name by which a server knows it. */
final class Script {
    static final String TEXT;
    static final String SHA1;

    static {
        try (InputStream in = Script.class.getResourceAsStream("store.lua")) {
            byte[] bytes = Objects.requireNonNull(in, "The resource store.lua is missing.")
                    .readAllBytes();
            TEXT = new String(bytes, StandardCharsets.UTF_8);
            SHA1 = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private Script() {}
}
