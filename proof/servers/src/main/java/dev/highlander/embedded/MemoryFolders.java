package dev.highlander.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Temporary folders for servers that must answer within a lease. A write to a busy disk can block them for many seconds. */
final class MemoryFolders {
    private static final Path MEMORY = Path.of("/dev/shm");
    /** Containers often have only 64 MB there, and one etcd reserves twice as much. */
    private static final long MIN_FREE_BYTES = 1L << 30;

    private MemoryFolders() {}

    /** Creates a folder in memory if there is room, and otherwise in {@code java.io.tmpdir}. */
    static Path create(String prefix) throws IOException {
        boolean hasRoom = Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= MIN_FREE_BYTES;
        return hasRoom ? Files.createTempDirectory(MEMORY, prefix) : Files.createTempDirectory(prefix);
    }
}
