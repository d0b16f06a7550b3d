package dev.highlander.internal.lifeline;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The messages on a lifeline: a challenge of 24 bytes, of which eight are always the same, and an answer of 32 bytes.
 * Only the process with the right run id can compute the answer.
 *
 * <p>The answer contains both addresses of the connection, as each side sees them. So no answer is right if something
 * between them translates addresses or makes a second connection.
 *
 * <p>A listener may also send a nudge, which has the length of an answer. A caller asks for nudges by the first bytes of its
 * nonce. So a listener that knows no nudges sees an ordinary nonce, and a caller that does not ask gets none.
 */
public final class LifelineProof {
    public static final int NONCE = 16;
    public static final int ANSWER = 32;
    public static final int CHALLENGE = 8 + NONCE;

    private static final byte[] GREETING = "HLlife1\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] LABEL = "highlander lifeline 1".getBytes(StandardCharsets.US_ASCII);
    private static final String ALGORITHM = "HmacSHA256";

    private static final byte[] WANTS_NUDGES = "ndg1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NUDGE = Arrays.copyOf("HLlook1\n".getBytes(StandardCharsets.US_ASCII), ANSWER);

    private LifelineProof() {}

    /** Marks a random nonce as that of a caller who understands nudges. It keeps 96 random bits. */
    static void askForNudges(byte[] nonce) {
        System.arraycopy(WANTS_NUDGES, 0, nonce, 0, WANTS_NUDGES.length);
    }

    static boolean asksForNudges(byte[] challenge) {
        int from = GREETING.length;
        return Arrays.equals(challenge, from, from + WANTS_NUDGES.length, WANTS_NUDGES, 0, WANTS_NUDGES.length);
    }

    static byte[] nudge() {
        return NUDGE.clone();
    }

    static boolean isNudge(byte[] bytes) {
        return Arrays.equals(bytes, NUDGE);
    }

    /** The socket address at which a lifeline listens. */
    public static InetSocketAddress socket(ListenAddress at) {
        return new InetSocketAddress(at.address(), at.port());
    }

    public static byte[] challenge(byte[] nonce) {
        byte[] challenge = new byte[CHALLENGE];
        System.arraycopy(GREETING, 0, challenge, 0, GREETING.length);
        System.arraycopy(nonce, 0, challenge, GREETING.length, NONCE);
        return challenge;
    }

    /** Whether a challenge can begin with the first {@code length} of these bytes. */
    static boolean canBegin(byte[] bytes, int length) {
        int compared = Math.min(length, GREETING.length);
        return Arrays.equals(bytes, 0, compared, GREETING, 0, compared);
    }

    /** Computes the answer of {@code process} to a whole challenge, on a connection from {@code from} to {@code at}. */
    public static byte[] answer(
            ProcessInstanceId process, InetSocketAddress at, InetSocketAddress from, byte[] challenge) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(HexFormat.of().parseHex(process.hex()), ALGORITHM));
            mac.update(LABEL);
            mac.update(challenge);
            update(mac, at);
            update(mac, from);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "This Java runtime has no HMAC-SHA256, although the Java specification requires it.", e);
        }
    }

    private static void update(Mac mac, InetSocketAddress end) {
        byte[] address = end.getAddress().getAddress();
        mac.update((byte) address.length);
        mac.update(address);
        mac.update((byte) (end.getPort() >> 8));
        mac.update((byte) end.getPort());
    }
}
