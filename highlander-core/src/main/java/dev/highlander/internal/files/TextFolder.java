package dev.highlander.internal.files;

import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;

/**
 * Short texts that all nodes of a namespace see: a folder beside the lock files, with a file for each text. One thread at a time may
 * write a text.
 */
public final class TextFolder {
    private static final String SUFFIX = ".txt";
    private static final String UNREADABLE = "unreadable";

    private final Path folder;
    private final UUID run;

    /** {@code kind} names the folder, such as {@code notes}. {@code run} identifies this process. */
    public TextFolder(Path directory, String kind, Namespace namespace, UUID run) {
        long hash = new Key.Named("highlander " + kind).hash(namespace);
        this.folder = directory.resolve(String.format("%s-%016x", kind, hash));
        this.run = run;
    }

    Path path() {
        return folder;
    }

    /** Creates the folder if it is missing. An existing folder keeps its permissions, which an operator may have narrowed. */
    void create() throws IOException {
        try {
            Files.createDirectory(folder); // not the parent, which may have been moved away
            Sharing.withReaders(folder);
            forceNames(folder.resolveSibling("."));
        } catch (FileAlreadyExistsException _) {
            // An earlier write has created the folder.
        }
    }

    /** Writes a text atomically. An empty text removes the earlier one. */
    public void write(String name, String text) throws IOException {
        write(name, text, false);
    }

    /** Like {@link #write}, but the result survives a power failure. */
    void writeDurably(String name, String text) throws IOException {
        write(name, text, true);
        forceNames(folder);
    }

    private void write(String name, String text, boolean durably) throws IOException {
        Path unfinished = folder.resolve(run + "-" + name + ".part");
        Path file = folder.resolve(name + SUFFIX);
        if (text.isEmpty()) {
            Windows.retrying(() -> Files.deleteIfExists(file));
            return;
        }
        create();
        Files.writeString(
                unfinished,
                text,
                StandardCharsets.US_ASCII,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                LinkOption.NOFOLLOW_LINKS); // root must not follow a link in another user's folder
        Sharing.withReaders(unfinished);
        try {
            if (durably) {
                force(unfinished, StandardOpenOption.WRITE);
            }
            Windows.retrying(() -> Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE));
        } catch (AtomicMoveNotSupportedException _) {
            Files.move(unfinished, file, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(unfinished); // a sticky folder refuses the move over another user's file
        }
    }

    private static void forceNames(Path directory) throws IOException {
        try {
            force(directory, StandardOpenOption.READ);
        } catch (AccessDeniedException _) {
            // Windows can't open a directory.
        }
    }

    private static void force(Path path, StandardOpenOption how) throws IOException {
        try (FileChannel open = FileChannel.open(path, how, LinkOption.NOFOLLOW_LINKS)) {
            LockFile.uninterrupted(() -> {
                open.force(true);
                return open;
            });
        }
    }

    /**
     * Updates the modification time of the texts, because some systems delete old temporary files. Never do this to a
     * lock file: it would release the lock.
     */
    public void touch(Instant now) throws IOException {
        for (String name : names()) {
            try {
                Files.setLastModifiedTime(folder.resolve(name + SUFFIX), FileTime.from(now));
            } catch (IOException _) {
                // Another node has deleted the file, or it belongs to another user.
            }
        }
    }

    /** The names of the texts, sorted. */
    public List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*" + SUFFIX)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                names.add(name.substring(0, name.length() - SUFFIX.length()));
            }
        } catch (NoSuchFileException | NotDirectoryException _) {
            return names; // nobody has written anything yet
        }
        names.sort(null);
        return names;
    }

    /**
     * Like {@link #read}, but gives a file that can't be read the text {@value #UNREADABLE}. It may be a drain, a pause or the
     * record of a job, so it must not count as absent, and a writer that expects this text can still replace it.
     */
    Map<String, String> readOrMark(Collection<String> names, BiConsumer<Path, IOException> unreadable) {
        Map<String, String> texts = new LinkedHashMap<>();
        for (String name : names) {
            texts.putAll(read(List.of(name), unreadable.andThen((_, _) -> texts.put(name, UNREADABLE))));
        }
        return texts;
    }

    /** Reads the named texts, in the order given. {@code unreadable} gets each file that can't be read. */
    public Map<String, String> read(Collection<String> names, BiConsumer<Path, IOException> unreadable) {
        Map<String, String> texts = new LinkedHashMap<>();
        for (String name : names) {
            Path file = folder.resolve(name + SUFFIX);
            try {
                texts.put(name, Windows.retrying(() -> read(file)));
            } catch (NoSuchFileException _) {
                // Another node has deleted it.
            } catch (IOException e) {
                unreadable.accept(file, e); // the other texts are still read
            }
        }
        return texts;
    }

    private static String read(Path file) throws IOException {
        BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
        if (!found.isRegularFile() || found.size() == 0 || found.size() > Messages.MAX_LENGTH) {
            throw new IOException("The file is empty, too long or not a regular file");
        }
        return Files.readString(file, StandardCharsets.US_ASCII);
    }
}
