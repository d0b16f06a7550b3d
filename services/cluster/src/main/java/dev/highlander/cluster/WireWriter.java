package dev.highlander.cluster;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jgroups.util.ByteArrayDataOutputStream;

/** Writes fields as bytes. Numbers are big-endian. */
final class WireWriter extends ByteArrayDataOutputStream {
    WireWriter() {
        super(256, true);
    }

    void writeText(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        writeInt(utf8.length);
        write(utf8, 0, utf8.length);
    }

    void writeUuid(UUID id) {
        writeLong(id.getMostSignificantBits());
        writeLong(id.getLeastSignificantBits());
    }

    /** Rounds down to a microsecond. */
    void writeInstant(Instant instant) {
        writeLong(instant.getEpochSecond() * 1_000_000 + instant.getNano() / 1000);
    }

    <T> void list(List<T> list, BiConsumer<WireWriter, T> each) {
        writeInt(list.size());
        list.forEach(one -> each.accept(this, one));
    }

    <T> void optional(Optional<T> value, BiConsumer<WireWriter, T> each) {
        writeBoolean(value.isPresent());
        value.ifPresent(one -> each.accept(this, one));
    }

    byte[] bytes() {
        return Arrays.copyOf(buffer(), position());
    }
}
