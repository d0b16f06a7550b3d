package dev.highlander.embedded;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;

/**
 * Gives a copy of the output of {@code initdb} a system identifier of its own, because the ledger tells servers apart by it.
 * Postgres has no command for this. It checks both changed files when it starts, so a mistake here stops the server.
 */
final class SystemIdentifier {
    /** The offset of {@code xlp_sysid} in the header of a WAL segment. In the control file, the identifier comes first. */
    private static final int IN_SEGMENT = 24;

    private SystemIdentifier() {}

    static void renew(Path data) throws IOException {
        Path controlFile = data.resolve("global/pg_control");
        ByteBuffer control = ByteBuffer.wrap(Files.readAllBytes(controlFile)).order(ByteOrder.nativeOrder());
        int end = offsetOfChecksum(control);
        control.putLong(0, ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
        control.putInt(end, checksum(control, end));
        Files.write(controlFile, control.array());
        try (FileChannel segment =
                FileChannel.open(data.resolve("pg_wal/000000010000000000000001"), StandardOpenOption.WRITE)) {
            segment.write(control.slice(0, Long.BYTES), IN_SEGMENT);
        }
    }

    /** The checksum follows the fields that it covers, and their length depends on the version. */
    private static int offsetOfChecksum(ByteBuffer control) throws IOException {
        for (int offset = Long.BYTES; offset < control.limit(); offset += Integer.BYTES) {
            if (control.getInt(offset) == checksum(control, offset)) {
                return offset;
            }
        }
        throw new IOException("pg_control has no valid checksum");
    }

    private static int checksum(ByteBuffer control, int length) {
        CRC32C crc = new CRC32C();
        crc.update(control.slice(0, length));
        return (int) crc.getValue();
    }
}
