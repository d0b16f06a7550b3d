package dev.highlander.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The files of this repository, for tests that check all of them. */
final class Checkout {
    static final Path ROOT = Path.of("../..");

    private Checkout() {}

    /** Leaves out the hidden folders of git and editors, and the folders that Maven and npm fill. */
    static List<Path> files(String suffix) throws IOException {
        List<Path> found = new ArrayList<>();
        collect(ROOT, suffix, found);
        return found;
    }

    private static void collect(Path folder, String suffix, List<Path> found) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                if ((name.startsWith(".") && !name.equals(".mvn")) || name.matches("target|node_modules")) {
                    continue;
                }
                if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    collect(entry, suffix, found);
                } else if (name.endsWith(suffix)) {
                    found.add(entry);
                }
            }
        }
    }
}
