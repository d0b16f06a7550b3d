package dev.highlander.internal.job.record;

import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.OutputStore;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The end of the output of one start of a job. The bytes are raw, and may hold secrets and escape sequences.
 *
 * @param token the token of the start's term
 * @param saved when the agent took this copy
 * @param isCut whether earlier output of this start was dropped
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares or changes it
public record LastOutput(String node, long token, Instant began, Instant saved, byte[] bytes, boolean isCut) {
    private static final int MAX_TRACE_LENGTH = 65_536;

    /** Leaves room in a key for the end of {@link #placeOfFailure}. */
    private static final int MAX_PREFIX_LENGTH = 180;

    /**
     * The key under which a store keeps the output of the last failure of {@code key}. It is part of the format. It begins with the
     * job's key, so that a right on that prefix covers it.
     */
    public static Key placeOfFailure(Key key) {
        String text = key.normal().toString();
        String prefix = text.replaceFirst("^#", "_");
        while (prefix.getBytes(StandardCharsets.UTF_8).length > MAX_PREFIX_LENGTH) {
            prefix = prefix.substring(0, prefix.offsetByCodePoints(prefix.length(), -1));
        }
        return Key.of(prefix + ".failed-" + SharedRecord.nameOf(text).substring(0, 8));
    }

    /** All keys under which a store keeps output of {@code key}. */
    public static List<Key> placesOf(Key key) {
        return List.of(key.normal(), placeOfFailure(key));
    }

    /** Returns the start of a stack trace as an output. */
    public static LastOutput of(String node, long token, Instant began, Throwable thrown) {
        StringWriter trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace));
        String text = trace.getBuffer().substring(0, Math.min(trace.getBuffer().length(), MAX_TRACE_LENGTH));
        return new LastOutput(node, token, began, began, text.getBytes(StandardCharsets.UTF_8), false);
    }

    /**
     * Returns the stored form: a line that describes the output, and then its bytes. The node's name takes the rest of that line, so a cut
     * is noted as a plus before the token, which every reader takes for a sign.
     */
    public byte[] encoded() {
        byte[] head = ((isCut ? "+" : "") + token + " " + began + " " + saved + " " + node + "\n")
                .getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(head.length + bytes.length)
                .put(head)
                .put(bytes)
                .array();
    }

    /** Reads the output of {@code key}. Throws {@link LocksUnavailableException} if that fails. */
    public static Optional<LastOutput> read(OutputStore store, Key key) {
        try {
            return store.read(key).map(LastOutput::decoded);
        } catch (IndexOutOfBoundsException | NumberFormatException | DateTimeParseException e) {
            throw new LocksUnavailableException(
                    "The kept output of " + key + " is damaged. The job's next output replaces it.", e);
        }
    }

    private static LastOutput decoded(byte[] all) {
        int end = new String(all, StandardCharsets.ISO_8859_1).indexOf('\n');
        String[] head = new String(all, 0, end, StandardCharsets.UTF_8).split(" ", 4);
        return new LastOutput(
                head[3],
                Long.parseLong(head[0]),
                Instant.parse(head[1]),
                Instant.parse(head[2]),
                Arrays.copyOfRange(all, end + 1, all.length),
                head[0].startsWith("+"));
    }
}
