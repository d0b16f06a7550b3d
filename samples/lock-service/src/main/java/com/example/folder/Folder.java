package com.example.folder;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The store: a directory for each key, with a file for each term. The name of the file is the token: 1, 2, 3.
 *
 * <p>Terms are never deleted, because a slow node could then create a token for the second time. The folder itself is never
 * created, because a node whose mount is missing would then get locks of its own.
 */
final class Folder implements KeyDirectory {
    private final Path root;
    private final Path draft;
    private final Namespace namespace;

    /** The file of a term. Only {@code renewed} and {@code released} ever change. */
    record Term(Key key, long token, String node, Lease lease, Instant renewed, boolean released) {
        /** Compares the wall clocks of two machines. That is good enough for people, but no lock may depend on it. */
        boolean looksSilent() {
            return renewed.plus(lease.length()).isBefore(Instant.now());
        }

        Holder holder() {
            return new Holder(node, Optional.empty(), OptionalLong.of(token), Optional.empty());
        }
    }

    Folder(Path root, Namespace namespace) {
        this.root = root;
        this.draft = root.resolve("draft-" + UUID.randomUUID());
        this.namespace = namespace;
    }

    /** Creates a term, unless it exists. This is the only operation that must be atomic. */
    synchronized boolean create(Key key, long token, Node node, Lease lease) throws IOException {
        List<String> lines = List.of(key.toString(), node.name(), lease.length().toString());
        try {
            Files.write(draft, lines, StandardOpenOption.CREATE_NEW);
            Files.createLink(file(key, token), draft); // so that nobody reads half a file
            return true;
        } catch (FileAlreadyExistsException _) {
            return false;
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Adds the directory of a key, unless it exists. */
    void add(Key key) throws IOException {
        try {
            Files.createDirectory(directory(key));
        } catch (FileAlreadyExistsException _) {
            // Another claim was first.
        }
    }

    void renew(Key key, long token, Instant now) throws IOException {
        Files.setLastModifiedTime(file(key, token), FileTime.from(now));
    }

    void release(Key key, long token) throws IOException {
        Files.createFile(directory(key).resolve(token + ".released"));
    }

    /** The greatest token of a key, or 0 before its first term. */
    long lastToken(Key key) throws IOException {
        return lastToken(directory(key));
    }

    Term term(Key key, long token) throws IOException {
        return term(directory(key), token);
    }

    /** A silent node does not count, or {@code highlander run --if-free} would never run again after a crash. */
    Optional<Holder> holder(Key key) {
        try {
            Path directory = directory(key);
            Optional<Term> open = list(root).contains(directory) ? openTerm(directory) : Optional.empty();
            return open.filter(term -> !term.looksSilent()).map(Term::holder);
        } catch (IOException e) {
            throw new LocksUnavailableException(problem(e).toString(), e);
        }
    }

    /** Lists the holders, for {@code highlander status}. Standbys leave no trace in the folder. */
    @Override
    public List<Entry> read() {
        try {
            List<Entry> entries = new ArrayList<>();
            for (Path directory : list(root)) {
                if (directory.getFileName().toString().startsWith("key-")) {
                    openTerm(directory)
                            .filter(term -> directory(term.key()).equals(directory)) // not of another namespace
                            .ifPresent(term -> entries.add(entry(term)));
                }
            }
            return entries;
        } catch (IOException e) {
            throw new LocksUnavailableException(problem(e).toString(), e);
        }
    }

    private static Entry entry(Term term) {
        State state = term.looksSilent() ? State.SILENT : State.HELD;
        return new Entry(term.key(), state, Optional.of(term.holder()), Optional.empty());
    }

    /** Throws if the folder can't be read. */
    void probe() throws IOException {
        list(root);
    }

    Problem problem(IOException e) {
        return new Problem(
                "FOLDER",
                "The folder " + root + " can't be used: " + e + ".",
                "Create or mount it, and let this user write in it.");
    }

    /** Keys that look alike share a directory. A number is the same key in every namespace. */
    private Path directory(Key key) {
        Key normal = key.normal();
        return root.resolve("key-"
                + (normal instanceof Key.Named text
                        ? Long.toHexString(text.hash(namespace))
                        : normal.toString().replace(':', '_')));
    }

    private Path file(Key key, long token) {
        return directory(key).resolve(Long.toString(token));
    }

    private static Optional<Term> openTerm(Path directory) throws IOException {
        long last = lastToken(directory);
        return last == 0 ? Optional.empty() : Optional.of(term(directory, last)).filter(term -> !term.released());
    }

    private static long lastToken(Path directory) throws IOException {
        return list(directory).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches("[0-9]{1,18}"))
                .mapToLong(Long::parseLong)
                .max()
                .orElse(0);
    }

    private static Term term(Path directory, long token) throws IOException {
        Path file = directory.resolve(Long.toString(token));
        List<String> lines = Files.readAllLines(file);
        try {
            return new Term(
                    Key.parse(lines.get(0)),
                    token,
                    lines.get(1),
                    Lease.of(Duration.parse(lines.get(2))),
                    Files.getLastModifiedTime(file).toInstant(),
                    Files.exists(directory.resolve(token + ".released")));
        } catch (IndexOutOfBoundsException | IllegalArgumentException | DateTimeParseException e) {
            throw new IOException(file + " is damaged", e);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public String toString() {
        return "the folder " + root;
    }
}
