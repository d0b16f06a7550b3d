package dev.highlander.internal.files;

import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.KeyDirectory.Roster;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Lists the lock files of a namespace, and those of all numbers. */
public record LockFiles(Path directory, Namespace namespace) {
    private static final System.Logger LOG = System.getLogger("dev.highlander.lock");

    private interface Reader {
        Optional<LockRecord> read(LockFile file) throws IOException;
    }

    /** The keys that a process holds, sorted. */
    public List<Entry> held() throws IOException {
        return records(LockFile::holding, true).stream()
                .sorted(Comparator.comparing(LockRecord::key))
                .map(term -> Entry.held(Key.parse(term.key()), term.holder()))
                .toList();
    }

    /** The node and the key of each file's latest term. */
    public Roster roster() throws IOException {
        List<LockRecord> terms = records(LockFile::latest, false);
        return new Roster(
                Optional.empty(),
                terms.stream().map(LockRecord::node).collect(Collectors.toSet()),
                terms.stream().map(term -> Key.parse(term.key())).collect(Collectors.toSet()));
    }

    /** If {@code mustBeWhole}, fails for a file of this namespace that can't be read: its key may be held. */
    private List<LockRecord> records(Reader reader, boolean mustBeWhole) throws IOException {
        List<LockRecord> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.lock")) {
            for (Path file : files) {
                try {
                    reader.read(LockFile.at(file))
                            .filter(term -> term.namespace()
                                    .map(namespace.name()::equals)
                                    .orElse(true))
                            .ifPresent(found::add);
                } catch (IOException e) {
                    if (mustBeWhole && Files.isRegularFile(file) && isOurs(file)) {
                        throw e;
                    }
                    LOG.log(
                            Level.WARNING,
                            "A lock file can''t be read, and is left out of the list of keys: {0}",
                            e.getMessage());
                }
            }
        }
        return found;
    }

    /** Judges by the name, which spells out only numbers and short plain keys. Other programs may have files here too. */
    private boolean isOurs(Path file) {
        String name = file.getFileName().toString();
        String key = name.replaceFirst("-[0-9a-f]{16}\\.lock$", "");
        return name.startsWith("#")
                || (key.matches("[A-Za-z0-9._-]{1,40}") && name.equals(LockFile.name(namespace, Key.of(key))));
    }
}
