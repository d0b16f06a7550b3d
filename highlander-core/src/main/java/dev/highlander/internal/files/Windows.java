package dev.highlander.internal.files;

import dev.highlander.time.Time;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Works around the ways in which files behave differently on Windows. */
final class Windows {
    static final boolean IS_HERE = File.separatorChar == '\\';

    private static final long RETRY_MILLIS = 2;
    private static final long RETRY_TIMEOUT_NANOS = 1_000_000_000L;

    /** The probed bytes lie beyond all bytes that are locked for another purpose. */
    private static final long FIRST_PROBED_BYTE = 1L << 41;

    private Windows() {}

    /**
     * Whether {@code path} leads to another file than {@code open}. Java shows no identity of a file on Windows, but it refuses two
     * locks of one byte of the same file. The lock is shared and the byte is random, so that no other probe disturbs this one.
     *
     * <p>On other systems this is always false, because closing the second channel would release the locks of the first.
     */
    static boolean isReplaced(Path path, FileChannel open) throws IOException {
        if (!IS_HERE) {
            return false;
        }
        long position = ThreadLocalRandom.current().nextLong(FIRST_PROBED_BYTE, 2 * FIRST_PROBED_BYTE);
        try (FileChannel again = FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            FileLock probe = open.tryLock(position, 1, true);
            try (probe) {
                again.tryLock(position, 1, true);
                return true;
            } catch (OverlappingFileLockException _) {
                return false;
            }
        }
    }

    /**
     * Runs {@code io}, and on Windows repeats it for a second while it is refused. Windows refuses to replace a file that somebody
     * reads, and to read a file that is being replaced.
     */
    static <T> T retrying(LockFile.Io<T> io) throws IOException {
        long begun = Time.system().nanos();
        while (true) {
            try {
                return io.run();
            } catch (FileSystemException e) {
                boolean mayBeInUse = e instanceof AccessDeniedException || e.getClass() == FileSystemException.class;
                if (!IS_HERE || !mayBeInUse || Time.system().nanos() - begun > RETRY_TIMEOUT_NANOS) {
                    throw e;
                }
                try {
                    TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                    throw e;
                }
            }
        }
    }

    /** Ends the advice to give a user more rights. {@code mode} is for {@code chmod}, which Windows lacks. */
    static String endOfAdvice(String mode) {
        return IS_HERE
                ? ", and close other programs that have files open there."
                : ", as with \"chmod " + mode + "\" for its group.";
    }
}
