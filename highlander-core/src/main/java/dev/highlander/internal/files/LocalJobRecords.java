package dev.highlander.internal.files;

import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.NoteBoard;
import dev.highlander.time.Time;
import java.io.IOException;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the records of jobs in a folder beside the lock files, a file for each. Reads and writes on the caller's thread.
 *
 * <p>A writer locks one byte of a shared file, which the record's id selects. So a frozen writer blocks no other job.
 */
public final class LocalJobRecords implements JobRecords, KeyShelf {
    private static final long WRITER_POLL_MILLIS = 2;
    private static final long WRITER_WAIT_SECONDS = 5;

    private final TextFolder folder;
    private final TextFolder ofKeys;
    private final Path writers;
    private final boolean isVisitor;
    private volatile boolean closed;

    /** A visitor creates no folder, and need not be able to write. */
    public LocalJobRecords(Path directory, Namespace namespace, UUID run, boolean isVisitor) {
        this.folder = new TextFolder(directory, "jobs", namespace, run);
        this.ofKeys = new TextFolder(directory, "keys", namespace, run);
        this.writers = folder.path().resolve("writer.lock");
        this.isVisitor = isVisitor;
    }

    @Override
    public Optional<Problem> absence() {
        Path path = folder.path();
        try {
            create();
        } catch (AccessDeniedException e) {
            return Optional.of(denied(e.toString()));
        } catch (IOException e) {
            throw unavailable(e);
        }
        if (!Files.isDirectory(path)) {
            return Optional.of(new Problem(
                    isVisitor ? "JOBS_NOT_STORED" : "JOBS_FOLDER_MISSING",
                    "The folder for the records of jobs, " + path + ", is missing or is not a folder.",
                    "Remove anything else of that name. The first node with a job then creates the folder."));
        }
        boolean mayWrite = Files.isWritable(path) && (Files.isWritable(writers) || Files.notExists(writers));
        return Files.isReadable(path) && (isVisitor || mayWrite)
                ? Optional.empty()
                : Optional.of(denied("permission denied"));
    }

    @Override
    public Map<String, String> read(Collection<String> ids) {
        requireOpen();
        ids.forEach(id -> NoteBoard.check(id, ""));
        return texts(folder, ids);
    }

    @Override
    public Map<String, String> readAll() {
        return readAll(folder);
    }

    private Map<String, String> readAll(TextFolder from) {
        requireOpen();
        try {
            return texts(from, from.names());
        } catch (IOException e) {
            throw unavailable(e);
        }
    }

    private Map<String, String> texts(TextFolder from, Collection<String> ids) {
        Map<String, String> texts = from.readOrMark(ids, (_, e) -> {
            if (e instanceof FileSystemException) { // the file can't be opened, and may be intact
                throw unavailable(e);
            }
        });
        Path directory = folder.path().resolveSibling(".");
        if (texts.isEmpty() && !Files.isDirectory(directory)) { // a disk that has gone away shows no files
            throw unavailable(new NoSuchFileException(directory.normalize().toString()));
        }
        return texts;
    }

    @Override
    public boolean replace(String id, String expected, String text) {
        return replace(folder, id, expected, text);
    }

    private boolean replace(TextFolder in, String id, String expected, String text) {
        NoteBoard.check(id, text);
        try {
            create();
            FileLock writer = lock(id);
            try (writer) {
                requireOpen();
                boolean isExpected = texts(in, List.of(id)).getOrDefault(id, "").equals(expected);
                if (isExpected) {
                    in.writeDurably(id, text);
                }
                return isExpected;
            }
        } catch (IOException e) {
            throw unavailable(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocksUnavailableException("The record of a job is not stored: the writer was interrupted.", e);
        }
    }

    @Override
    public Map<String, String> readKeyRecords() {
        return readAll(ofKeys);
    }

    @Override
    public boolean replaceKeyRecord(String id, String expected, String text) {
        return replace(ofKeys, id, expected, text);
    }

    private FileLock lock(String id) throws IOException, InterruptedException {
        UUID uuid = UUID.fromString(id);
        long position = (uuid.getMostSignificantBits() ^ uuid.getLeastSignificantBits()) & Integer.MAX_VALUE;
        long until = Time.system().nanos() + TimeUnit.SECONDS.toNanos(WRITER_WAIT_SECONDS);
        do {
            FileLock got = LockFile.at(writers).tryLockByte(position);
            if (got != null) {
                return got;
            }
            TimeUnit.MILLISECONDS.sleep(WRITER_POLL_MILLIS);
        } while (Time.system().nanos() < until);
        throw new LocksUnavailableException(
                "The record of a job is not stored, because another writer has locked it in " + writers + " for "
                        + WRITER_WAIT_SECONDS + " s. If that process is frozen, end it or let it continue.",
                null);
    }

    private void create() throws IOException {
        requireOpen();
        if (!isVisitor) {
            folder.create();
        }
    }

    public void touch(Instant now) throws IOException {
        folder.touch(now);
        ofKeys.touch(now);
    }

    public void close() {
        closed = true;
    }

    private void requireOpen() {
        if (closed) {
            throw new LocksUnavailableException("These locks are closed. Open new ones.", null);
        }
    }

    private Problem denied(String why) {
        return new Problem(
                "JOBS_DENIED",
                "The user " + LocalNotes.user() + " can't use the records of jobs in " + folder.path() + ": " + why
                        + ".",
                "Let this user read and write that folder and its files" + Windows.endOfAdvice("-R g+rwX,o-t"));
    }

    private LocksUnavailableException unavailable(IOException e) {
        if (e instanceof LockFile.Unusable) {
            return new LocksUnavailableException(String.valueOf(e.getMessage()), e);
        }
        return new LocksUnavailableException(
                e instanceof AccessDeniedException
                        ? denied(e.toString()).toString()
                        : "The records of jobs in " + folder.path() + " can't be used: " + e
                                + ". Check that the folder exists, that it is not sticky, and that its disk has room.",
                e);
    }
}
