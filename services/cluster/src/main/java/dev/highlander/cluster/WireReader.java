package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.HighestToken;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Reads fields from bytes. It checks each length against the bytes that are left. */
final class WireReader extends DataInputStream {
    private static final int MAX_TEXT_BYTES = 1024;
    private static final List<Boolean> FLAGS = List.of(false, true);

    interface Element<T> {
        T read(WireReader in) throws IOException;
    }

    private WireReader(byte[] bytes, int offset, int length) {
        super(new ByteArrayInputStream(bytes, offset, length));
    }

    /** Reads one element, and refuses bytes that are left over. */
    static <T> T read(byte[] bytes, int offset, int length, Element<T> element) throws IOException {
        WireReader in = new WireReader(bytes, offset, length);
        try {
            T read = element.read(in);
            if (in.available() > 0) {
                throw new ProtocolException(in.available() + " bytes too many");
            }
            return read;
        } catch (EOFException _) {
            throw new ProtocolException("cut short");
        } catch (RuntimeException e) {
            throw new ProtocolException("a field is out of range: " + e);
        }
    }

    String readText() throws IOException {
        return readText(MAX_TEXT_BYTES);
    }

    String readText(int maxBytes) throws IOException {
        int length = readInt();
        if (length < 0 || length > maxBytes) {
            throw new ProtocolException("a text of " + length + " bytes");
        }
        byte[] utf8 = new byte[length];
        readFully(utf8);
        return new String(utf8, StandardCharsets.UTF_8);
    }

    UUID readUuid() throws IOException {
        return new UUID(readLong(), readLong());
    }

    Instant readInstant() throws IOException {
        long micros = readLong();
        if (Math.abs(micros) > HighestToken.LAST || micros == Long.MIN_VALUE) {
            throw new ProtocolException("a time of " + micros + " microseconds");
        }
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    <T> T choice(List<T> values) throws IOException {
        byte index = readByte();
        if (index < 0 || index >= values.size()) {
            throw new ProtocolException("an unknown enum value " + index);
        }
        return values.get(index);
    }

    /** Unlike {@link #readBoolean}, accepts only the two bytes that {@link WireWriter} writes. */
    boolean flag() throws IOException {
        return choice(FLAGS);
    }

    /** The given length may be wrong, so the list grows only as elements are read. */
    <T> List<T> list(Element<T> element) throws IOException {
        int size = readInt();
        if (size < 0 || size > available()) {
            throw new ProtocolException("a list of " + size + " in " + available() + " bytes");
        }
        List<T> list = new ArrayList<>(Math.min(size, 1024));
        for (int i = 0; i < size; i++) {
            list.add(element.read(this));
        }
        return list;
    }

    <T> Optional<T> optional(Element<T> element) throws IOException {
        return flag() ? Optional.of(element.read(this)) : Optional.empty();
    }
}
