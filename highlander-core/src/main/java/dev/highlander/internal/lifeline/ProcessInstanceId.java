package dev.highlander.internal.lifeline;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The random name of one run of one process: 128 bits that no other run has. Nodes learn it from the lock service. So a
 * process that knows it is either the right one, or can read the lock service. Keep it out of logs.
 */
public final class ProcessInstanceId {
    private static final int BYTES = 16;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final byte[] bytes;

    private ProcessInstanceId(byte[] bytes) {
        this.bytes = bytes;
    }

    /** A new random id. */
    public static ProcessInstanceId random() {
        byte[] bytes = new byte[BYTES];
        RANDOM.nextBytes(bytes);
        return new ProcessInstanceId(bytes);
    }

    /**
     * Reads what {@link #hex()} writes.
     *
     * @throws IllegalArgumentException for anything but 32 hexadecimal digits; the message does not repeat them
     */
    public static ProcessInstanceId parse(String hex) {
        if (hex.length() != 2 * BYTES) {
            throw new IllegalArgumentException("A run id has 32 hexadecimal digits, not " + hex.length() + ".");
        }
        try {
            return new ProcessInstanceId(HexFormat.of().parseHex(hex));
        } catch (IllegalArgumentException _) {
            throw new IllegalArgumentException("A run id has hexadecimal digits only.");
        }
    }

    /** Returns the id as 32 hexadecimal digits. */
    public String hex() {
        return HexFormat.of().formatHex(bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ProcessInstanceId process && MessageDigest.isEqual(bytes, process.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns only the first digits, because the id is a secret. */
    @Override
    public String toString() {
        return hex().substring(0, 6) + "…";
    }
}
