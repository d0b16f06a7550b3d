package dev.highlander.internal.files;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * The file of one key, as this JVM sees it: an operating-system lock, two slots for records of terms, and the queue of
 * claims in this JVM.
 *
 * <p>On POSIX systems a process loses its locks on a file when it closes <em>any</em> descriptor of that file. So a
 * lock file is read, written and touched through its one channel, and no channel is ever closed, not even by the
 * garbage collector. Never use a method of {@link Files} here that opens the file. Methods that read attributes and
 * lists are safe. Each key that was ever looked at costs a file descriptor until the JVM ends.
 *
 * <p>Terms are written to the slots in turn. If a power failure leaves one record half written, the previous record is
 * still intact.
 */
public final class LockFile {
    /** The locked byte lies far beyond the records, because Windows does not let other processes read locked bytes. */
    private static final long LOCKED_BYTE = 1L << 40;

    private static final Map<Path, LockFile> ALL = new ConcurrentHashMap<>();

    private final Path path;

    @GuardedBy("queue")
    private final ArrayDeque<Waiter> queue = new ArrayDeque<>();

    @GuardedBy("queue")
    private @Nullable Waiter turn;

    @GuardedBy("this")
    private @Nullable FileChannel channel;

    @GuardedBy("this")
    private boolean isReadOnly;

    @GuardedBy("this")
    private @Nullable Object identity;

    @GuardedBy("this")
    private @Nullable FileLock lock;

    @GuardedBy("this")
    private @Nullable LockRecord held;

    @GuardedBy("this")
    private OptionalLong previousToken = OptionalLong.empty();

    /** A claim in the queue. */
    public interface Waiter {
        /** Asks the waiter to try for the lock. Its turn lasts until it leaves the queue. Must return at once. */
        void turn();
    }

    /** A problem of a lock file that a person has to fix. */
    public static final class Unusable extends IOException {
        private static final long serialVersionUID = 1;

        private final transient Problem problem;

        Unusable(Problem problem) {
            super(problem.toString());
            this.problem = problem;
        }

        public Problem problem() {
            return problem;
        }
    }

    private LockFile(Path path) {
        this.path = path;
    }

    /** Returns the only object for {@code path} in this JVM. The directory must be a real path. */
    public static LockFile at(Path path) {
        return ALL.computeIfAbsent(path, LockFile::new);
    }

    /**
     * Returns the lock file of a key. A text key's file is named by a readable prefix and a hash, a number key's file
     * by the number.
     */
    public static LockFile of(Path directory, Namespace namespace, Key key) {
        return at(directory.resolve(name(namespace, key)));
    }

    public static String name(Namespace namespace, Key key) {
        if (key instanceof Key.Named named) {
            String readable = named.text().replaceAll("[^A-Za-z0-9._-]", "_");
            return String.format(
                    "%s-%016x.lock", readable.substring(0, Math.min(40, readable.length())), named.hash(namespace));
        }
        return key.toString().replace(':', ',') + ".lock"; // no text key's file name begins with #
    }

    public void join(Waiter waiter) {
        synchronized (queue) {
            if (turn != null) {
                queue.add(waiter);
                return;
            }
            turn = waiter;
        }
        waiter.turn();
    }

    /** Leaves the queue. If it was {@code waiter}'s turn, the next waiter gets the turn and must lock the file itself. */
    @SuppressWarnings("ReferenceEquality")
    public void leave(Waiter waiter) {
        Waiter next;
        synchronized (queue) {
            if (turn != waiter) {
                queue.remove(waiter);
                return;
            }
            next = queue.poll();
            turn = next;
        }
        if (next != null) {
            next.turn();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    public boolean isTurnOf(Waiter waiter) {
        synchronized (queue) {
            return turn == waiter;
        }
    }

    /**
     * Locks the file and records the new term in it, in a way that survives a power failure.
     *
     * @return null if another process has the lock
     */
    public synchronized @Nullable LockRecord tryAcquire(Namespace namespace, Key key, Node node, Instant now)
            throws IOException {
        FileChannel open = open(true);
        FileLock got = open == null ? null : tryLock(open, LOCKED_BYTE, false);
        if (open == null || got == null) {
            return null;
        }
        try {
            if (isThere()) { // otherwise the file was replaced before it was locked: try the new one
                Slots slots = read(open);
                if (slots.latest != null && !slots.latest.isOf(namespace, key)) {
                    throw corrupt("is the lock file of another key, " + slots.latest.key());
                }
                LockRecord next = LockRecord.of(slots.nextToken(now), namespace, key, node, now);
                write(open, next, slots.free);
                lock = got;
                held = next;
                previousToken = slots.latest == null || slots.torn
                        ? OptionalLong.empty()
                        : OptionalLong.of(slots.latest.token());
            }
            return held;
        } finally {
            if (lock == null) {
                got.release();
            }
        }
    }

    /** The token of the term before the present one. Empty for a new file, and if a damaged record may hide a term. */
    public synchronized OptionalLong previousToken() {
        return previousToken;
    }

    /** Locks one byte of a file that records no terms. Returns null if another thread or process has that byte. */
    synchronized @Nullable FileLock tryLockByte(long position) throws IOException {
        FileChannel open = open(true);
        return open == null ? null : tryLock(open, position, false);
    }

    /** Raises the token of the present term, and so of all later ones. */
    public synchronized void raise(long token) throws IOException {
        LockRecord present = held;
        FileChannel open = channel;
        if (present != null && open != null && present.token() < token) {
            LockRecord next = present.numbered(token);
            write(open, next, read(open).free);
            held = next;
        }
    }

    public synchronized void unlock() throws IOException {
        FileLock present = lock;
        if (present != null) {
            if (present.isValid()) { // An interrupt may have closed the channel, and so released the lock.
                present.release();
            }
            lock = null;
            held = null;
        }
    }

    /** Returns the record of the present term, if any process holds the lock. */
    public synchronized Optional<LockRecord> holding() throws IOException {
        if (held != null) {
            return Optional.of(held);
        }
        FileChannel open = open(false);
        if (open == null) {
            return Optional.empty();
        }
        // The probe is shared, so that two probing processes do not take each other for holders.
        FileLock probe = tryLock(open, LOCKED_BYTE, true);
        if (probe != null) {
            probe.release();
            return Optional.empty();
        }
        return Optional.ofNullable(read(open).latest);
    }

    /** Returns the record of the latest term, even if that term has ended. */
    synchronized Optional<LockRecord> latest() throws IOException {
        FileChannel open = open(false);
        return open == null ? Optional.empty() : Optional.ofNullable(read(open).latest);
    }

    /**
     * Whether the path still leads to the open file. If the file was deleted or replaced, its lock no longer excludes
     * other processes.
     */
    public synchronized boolean isThere() throws IOException {
        try {
            FileChannel open = channel;
            return open != null
                    && open.isOpen()
                    && Objects.equals(identity, identity(path))
                    && !uninterrupted(() -> Windows.isReplaced(path, open));
        } catch (NoSuchFileException | Unusable _) {
            return false;
        }
    }

    /**
     * Updates the modification time of a held file by rewriting its first byte, because some systems delete old
     * temporary files. Setting the time by path would open and close the file, and so release the lock.
     */
    public synchronized void touch() throws IOException {
        FileChannel open = channel;
        if (lock != null && open != null) {
            ByteBuffer first = ByteBuffer.allocate(1);
            uninterrupted(() -> open.read(first, 0) + open.write(first.flip(), 0));
        }
    }

    @GuardedBy("this")
    private @Nullable FileChannel open(boolean toLock) throws IOException {
        // A holder keeps its channel. If it opened a file that has replaced its own, it would never notice the loss.
        if (lock != null || (isThere() && !(toLock && isReadOnly))) {
            return channel;
        }
        if (toLock && !Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            create();
        }
        try {
            // No other file can get this identity while the file is open. So an identity that is the same before and
            // after the opening belongs to the opened file.
            Object before = identity(path);
            boolean onlyReads = !toLock && !Files.isWritable(path); // enough to see who holds the key
            FileChannel opened = onlyReads
                    ? openForGood(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)
                    : openForGood(StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            if (!Objects.equals(before, identity(path))) {
                return null;
            }
            identity = before;
            channel = opened;
            isReadOnly = onlyReads;
            return opened;
        } catch (NoSuchFileException _) {
            return null;
        } catch (AccessDeniedException _) {
            throw denied();
        }
    }

    /** The file gets its permissions under another name, so that no other user finds it without them. */
    private void create() throws IOException {
        Path unfinished = path.resolveSibling(UUID.randomUUID() + ".part");
        try {
            Sharing.withWriters(Files.createFile(unfinished));
            try {
                Files.createLink(path, unfinished);
            } catch (UnsupportedOperationException | FileSystemException _) {
                openForGood(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE); // some file systems have no links
            }
        } catch (FileAlreadyExistsException _) {
            // Another process was faster.
        } catch (AccessDeniedException _) {
            throw denied();
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /**
     * Opens a channel that is never closed, even after this class and its loader are garbage collected. Closing it
     * would release a lock that another loader's copy of this class may hold on the same file. A delayed future keeps
     * the channel reachable: the JDK owns that future, which refers to no Highlander class.
     */
    private FileChannel openForGood(OpenOption... how) throws IOException {
        FileChannel opened = FileChannel.open(path, how);
        var _ = new CompletableFuture<FileChannel>().completeOnTimeout(opened, 36_500, TimeUnit.DAYS);
        return opened;
    }

    /** Returns the identity of a file; null on Windows. */
    private static @Nullable Object identity(Path path) throws IOException {
        BasicFileAttributes attributes =
                Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (!attributes.isRegularFile()) {
            throw new Unusable(new Problem(
                    "LOCK_FILE_REPLACED",
                    "The lock file " + path + " is not a regular file.",
                    "Remove it, and check who can write to its directory."));
        }
        return attributes.fileKey();
    }

    private static @Nullable FileLock tryLock(FileChannel open, long position, boolean shared) throws IOException {
        try {
            return uninterrupted(() -> open.tryLock(position, 1, shared));
        } catch (OverlappingFileLockException _) {
            return null; // another class loader in this JVM has the lock
        }
    }

    private Slots read(FileChannel open) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(2 * LockRecord.BYTES);
        uninterrupted(() -> {
            int at = 0;
            for (int n = 0; n >= 0 && bytes.hasRemaining(); at += Math.max(n, 0)) {
                n = open.read(bytes, at);
            }
            return at;
        });
        byte[] first = new byte[LockRecord.BYTES];
        byte[] second = new byte[LockRecord.BYTES];
        bytes.rewind().get(first).get(second);
        Slots slots = Slots.of(first, second);
        if (slots.latest == null && slots.torn) {
            throw corrupt("is damaged");
        }
        return slots;
    }

    private static void write(FileChannel open, LockRecord next, int slot) throws IOException {
        ByteBuffer bytes = next.encode();
        uninterrupted(() -> {
            while (bytes.hasRemaining()) {
                open.write(bytes, (long) slot * LockRecord.BYTES + bytes.position());
            }
            open.force(false);
            return bytes;
        });
    }

    private Unusable corrupt(String what) {
        return new Unusable(
                new Problem(
                        "LOCK_FILE_CORRUPT",
                        "The lock file " + path + " " + what + ", so its last token is unknown.",
                        "Find out what has written to it, and delete it while no process uses it. Tokens then start again from the current time."));
    }

    private Unusable denied() {
        return new Unusable(new Problem(
                "LOCK_FILE_DENIED",
                "The lock file " + path + " can't be opened for reading and writing.",
                "Let the user " + LocalNotes.user() + " read and write it" + Windows.endOfAdvice("g+rw")));
    }

    interface Io<T extends @Nullable Object> {
        T run() throws IOException;
    }

    /**
     * Runs {@code io} with the interrupt flag cleared. An interrupt would close the channel, and so release every lock
     * that this process has on the file.
     */
    static <T extends @Nullable Object> T uninterrupted(Io<T> io) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            return io.run();
        } catch (ClosedChannelException e) {
            throw new IOException("The file was closed by an interrupt.", e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * The content of a file.
     *
     * @param latest the latest whole record
     * @param free the slot to write next
     * @param torn whether the free slot contains something other than a record
     */
    private record Slots(@Nullable LockRecord latest, int free, boolean torn) {
        static Slots of(byte[] first, byte[] second) {
            LockRecord a = LockRecord.decode(first);
            LockRecord b = LockRecord.decode(second);
            if (a != null && (b == null || b.token() < a.token())) {
                return new Slots(a, 1, b == null && !isBlank(second));
            }
            return new Slots(b, 0, a == null && !(isBlank(first) && (b != null || isBlank(second))));
        }

        /**
         * A new file's first token is the wall clock in milliseconds, so that tokens rise even if a reboot has emptied
         * the directory.
         */
        long nextToken(Instant now) {
            if (latest == null) {
                return Math.max(1, now.toEpochMilli());
            }
            return latest.token() + (torn ? 2 : 1); // the torn slot may have held the next token
        }

        private static boolean isBlank(byte[] bytes) {
            return Arrays.equals(bytes, new byte[bytes.length]);
        }
    }
}
