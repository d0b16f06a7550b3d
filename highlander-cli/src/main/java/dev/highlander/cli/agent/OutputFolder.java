package dev.highlander.cli.agent;

import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.OutputStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The folder that keeps the end of each job's last output on this machine. Only the agent's user can read the files. Links in the
 * folder are never followed, because they could lead root to any file.
 */
public record OutputFolder(Path directory, Namespace namespace) implements OutputStore {
    private static final int READABLE_CHARS = 60;
    private static final int MAX_BYTES = 100_000;
    /** The folder may have other files too. */
    private static final Pattern OWN = Pattern.compile("[\\w-]*\\.[0-9a-f]{8}-[0-9a-f]{4}\\.log");

    /** The name begins with the key for people. A hash keeps all keys and namespaces apart. */
    Path file(Key key) {
        String text = key.normal().toString();
        String readable =
                text.substring(0, Math.min(text.length(), READABLE_CHARS)).replaceAll("[^A-Za-z0-9_-]", "_");
        UUID hash = UUID.nameUUIDFromBytes((namespace.name() + "\n" + text).getBytes(StandardCharsets.UTF_8));
        return directory.resolve(readable + "." + hash.toString().substring(0, 13) + ".log");
    }

    /** A file begins with its token, which is all of a version that its writer needs. */
    @Override
    public String version(Key key) {
        try {
            return read(key, 20)
                    .map(start -> new String(start, StandardCharsets.US_ASCII).replaceFirst("(?s)\\D.*", "-"))
                    .orElse("");
        } catch (IOException _) {
            return ""; // the write replaces this file, or reports the reason
        }
    }

    /** Replaces the file at once, without a lock against other agents of this machine. */
    @Override
    public boolean replace(Key key, String expected, String version, byte[] content) {
        write(file(key), content);
        return true;
    }

    void write(Path file, byte[] content) {
        try {
            Path draft =
                    Files.createDirectories(directory.toAbsolutePath()).resolve("." + UUID.randomUUID() + ".draft");
            try {
                try (OutputStream out = Channels.newOutputStream(Files.newByteChannel(
                        draft,
                        EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))))) {
                    out.write(content);
                }
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(draft);
            }
        } catch (IOException e) {
            throw notWritable(e);
        }
    }

    @Override
    public Optional<byte[]> read(Key key) {
        try {
            return read(key, MAX_BYTES);
        } catch (IOException e) {
            throw new LocksUnavailableException(
                    "The file " + file(key) + " can't be read (" + e
                            + "). Run this command as the agent's user or as root.",
                    e);
        }
    }

    private Optional<byte[]> read(Key key, int max) throws IOException {
        try (InputStream in = Files.newInputStream(file(key), LinkOption.NOFOLLOW_LINKS)) {
            return Optional.of(in.readNBytes(max));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    @Override
    public void remove(Key key) {
        try {
            if (Files.exists(file(key))) { // a read-only file system refuses even to delete nothing
                Files.deleteIfExists(file(key));
            }
        } catch (IOException e) {
            throw notWritable(e);
        }
    }

    @Override
    public void retain(Collection<Key> keys) {
        if (!Files.isDirectory(directory)) {
            return;
        }
        Set<Path> retained = keys.stream().map(this::file).collect(Collectors.toSet());
        Instant now = Instant.now();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (retained.contains(file)) {
                    Files.getFileAttributeView(file, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                            .setTimes(FileTime.from(now), null, null);
                } else if (OWN.matcher(directory.relativize(file).toString()).matches()
                        && Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS)
                                .toInstant()
                                .isBefore(now.minus(RETENTION))) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            throw notWritable(e);
        }
    }

    private LocksUnavailableException notWritable(Exception e) {
        return new LocksUnavailableException(
                "The folder " + directory + " can't be written (" + e
                        + "). Let the agent write there, or give --output-directory.",
                e);
    }
}
