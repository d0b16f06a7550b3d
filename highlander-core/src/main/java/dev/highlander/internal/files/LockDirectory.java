package dev.highlander.internal.files;

import dev.highlander.lock.LookAlikes;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds, creates and checks the directory of the lock files. */
public final class LockDirectory {
    private static final System.Logger LOG = System.getLogger("dev.highlander.lock");

    private LockDirectory() {}

    /**
     * Returns this user's own directory below {@code java.io.tmpdir}, and creates it if it is missing. Refuses a
     * directory that another user may have put there: other users can guess its name and write in its parent.
     */
    public static Path byDefault() {
        Path parent = Path.of(System.getProperty("java.io.tmpdir"));
        Path directory = ownBelow(parent, System.getProperty("user.name"));
        LOG.log(Level.INFO, "The lock files are in the default directory, " + directory + ".");
        whyApart(parent, mounts())
                .ifPresent(why -> LOG.log(
                        Level.WARNING,
                        "Other processes of this user may keep their lock files elsewhere and start second copies, because "
                                + why + ". Name one directory for all of them."));
        return directory;
    }

    /**
     * Returns the reason why other processes of this user may see another directory below {@code parent}, as far as
     * Linux shows it.
     *
     * @param mounts the lines of {@code /proc/self/mountinfo}; none on other systems
     */
    static Optional<String> whyApart(Path parent, List<String> mounts) {
        if (mounts.isEmpty()) {
            return Optional.empty();
        }
        if (!parent.equals(Path.of("/tmp"))) {
            return Optional.of("java.io.tmpdir is " + parent + " here and not /tmp");
        }
        boolean isPrivate = mounts.stream()
                .map(line -> line.split(" ", -1)) // [3] is the mounted directory, and [4] its mount point
                .anyMatch(words -> words[4].equals("/tmp") && words[3].contains("systemd-private-"));
        return isPrivate ? Optional.of("systemd gives this service a /tmp of its own (PrivateTmp)") : Optional.empty();
    }

    private static List<String> mounts() {
        try {
            return Files.readAllLines(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return List.of(); // this is not Linux
        }
    }

    public static Path ownBelow(Path parent, String user) {
        Path directory =
                parent.resolve("highlander-" + user.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9._-]", "_"));
        try {
            create(directory);
            if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                throw unusable(
                        directory, "it is a symbolic link or not a directory, and another user may have put it there.");
            }
            PosixFileAttributeView posix = posix(directory);
            if (posix != null) {
                Set<PosixFilePermission> allowed = posix.readAttributes().permissions();
                if (allowed.contains(PosixFilePermission.GROUP_WRITE)
                        || allowed.contains(PosixFilePermission.OTHERS_WRITE)) {
                    throw unusable(
                            directory,
                            "others may write there (" + PosixFilePermissions.toString(allowed)
                                    + "), and so could delete a lock that is held.");
                }
            }
            Path real = directory.toRealPath();
            UserPrincipal us = writeProbe(real);
            if (posix != null && !posix.readAttributes().owner().equals(us)) {
                throw unusable(
                        directory,
                        "it belongs to " + posix.readAttributes().owner().getName() + ", not to " + us.getName() + ".");
            }
            return real;
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    /** A directory that the user chose, created if it is missing. The user decides who may write there. */
    public static Path given(Path directory) {
        if (directory.toString().startsWith("~")) {
            throw new IllegalArgumentException("The directory of the lock files, \"" + directory
                    + "\", begins with \"~\", which only a shell replaces. Give the absolute path, or ./" + directory
                    + " if that is really its name.");
        }
        if (!Files.exists(directory)) {
            LookAlikes.refuse("directory", directory.toString());
        }
        try {
            Files.createDirectories(directory.toAbsolutePath());
            Path real = directory.toRealPath();
            writeProbe(real);
            return real;
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    private static void create(Path directory) throws IOException {
        FileAttribute<?>[] ours =
                directory.getFileSystem().supportedFileAttributeViews().contains("posix")
                        ? new FileAttribute<?>[] {
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
                        }
                        : new FileAttribute<?>[0];
        try {
            Files.createDirectory(directory, ours);
        } catch (FileAlreadyExistsException _) {
            // Created earlier. The caller checks whether it belongs to this user.
        }
    }

    private static @Nullable PosixFileAttributeView posix(Path directory) {
        return Files.getFileAttributeView(directory, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Returns the user of this process, as the file system sees it. Fails if that user may not write in the directory.
     */
    private static UserPrincipal writeProbe(Path directory) throws IOException {
        Path probe = Files.createTempFile(directory, "probe-", ".tmp");
        try {
            return Files.getOwner(probe, LinkOption.NOFOLLOW_LINKS);
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    private static IllegalArgumentException unusable(Path directory, IOException why) {
        String what = why instanceof AccessDeniedException
                ? "this user may not write there."
                : why instanceof FileAlreadyExistsException || why instanceof NotDirectoryException
                        ? "that path exists, but is not a directory."
                        : "the file system says " + why + ".";
        IllegalArgumentException e = unusable(directory, what);
        e.initCause(why);
        return e;
    }

    private static IllegalArgumentException unusable(Path directory, String why) {
        return new IllegalArgumentException("The lock files can't be in the directory " + directory + ": " + why
                + " Give a directory on a local file system that only trusted users can write to.");
    }
}
