package dev.highlander.compatibility;

import dev.highlander.lock.LocalLocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The notes and texts beside lock files. Each line has the path of a file and its content. */
@Execution(ExecutionMode.CONCURRENT)
class PromisedFilesTest {
    private static final Promises FILES = Promises.in("files.txt");

    @TempDir
    private Path directory;

    @Test
    void earlier_processes_read_the_notes_and_texts_of_this_version() throws Exception {
        List<String> lines = new ArrayList<>();
        try (LocalLocks locks = LocalLocks.open(directory);
                Hints hints = new Hints(locks)) {
            hints.keepNotes();
            locks.messages().orElseThrow().send(Hints.TEXT);
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.endsWith("writer.lock")) {
                    continue; // earlier processes read only the files that end with .txt
                }
                String path = file.getParent().getFileName() + "/" + file.getFileName();
                String content = Files.readString(file);
                if (!path.startsWith("messages-") || content.equals(Hints.TEXT)) {
                    lines.add(path.replaceFirst(
                                    "/\\d{19}-[-0-9a-f]{36}",
                                    "/0001797570000000000-00112233-4455-6677-8899-aabbccddeeff")
                            + " " + Hints.withFixedTime(content));
                }
            }
        }
        FILES.areExactly(lines);
    }

    @Test
    void this_version_reads_the_notes_and_texts_of_earlier_processes() throws Exception {
        restore("notes-");
        try (LocalLocks locks = LocalLocks.open(directory);
                Hints hints = new Hints(locks)) {
            Hints.assertNotesAreRead(locks);

            restore("messages-");

            hints.assertTextArrives();
        }
    }

    private void restore(String kind) throws IOException {
        for (String line : FILES.recorded()) {
            if (line.startsWith(kind)) {
                String[] pathAndContent = line.split(" ", 2);
                Path file = directory.resolve(pathAndContent[0]);
                Files.createDirectories(file.getParent());
                Files.move(Files.writeString(file.resolveSibling("unfinished"), pathAndContent[1]), file);
            }
        }
    }
}
