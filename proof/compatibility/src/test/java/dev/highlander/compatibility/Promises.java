package dev.highlander.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * One kind of thing that users or other nodes depend on, as a text file with a sorted line for each. Every line has to stay true, and
 * everything that this version offers has to have a line.
 *
 * <p>{@code proof/compatibility/record} adds new lines, and never removes one. Remove a line that a release has only with an upgrade
 * step in the changelog. A sample of stored data stays for ever, in a test that opens it.
 */
public final class Promises {
    private static final Path FOLDER = Path.of("src/test/resources/promises");

    private final Path file;
    private final boolean records;

    Promises(Path file, boolean records) {
        this.file = file;
        this.records = records;
    }

    public static Promises in(String file) {
        return new Promises(FOLDER.resolve(file), Boolean.getBoolean("promises.record"));
    }

    /** Fails if a recorded line is not among those of {@code today}, or if one of those is not recorded. */
    public void areExactly(Collection<String> today) throws IOException {
        SortedSet<String> recorded = recorded();
        if (records && recorded.addAll(today)) {
            Files.write(file, recorded);
        }
        fail(
                broken(today),
                complaint(
                        without(today, recorded),
                        "This version offers something that " + file + " lacks. If it is meant to be public, run"
                                + " proof/compatibility/record and commit the result."));
    }

    /** Fails if a recorded line is not among those of {@code today}. Use this where further lines come and go by chance. */
    public void areAmong(Collection<String> today) throws IOException {
        fail(recorded().isEmpty() ? file + " is missing or empty." : broken(today));
    }

    SortedSet<String> recorded() throws IOException {
        return Files.exists(file) ? new TreeSet<>(Files.readAllLines(file)) : new TreeSet<>();
    }

    private String broken(Collection<String> today) throws IOException {
        return complaint(
                without(recorded(), today),
                "This version no longer offers these lines of " + file + ". If a release has one, delete it only with"
                        + " an upgrade step in the changelog, and keep a sample of stored data in a test that opens it.");
    }

    private static Set<String> without(Collection<String> lines, Collection<String> others) {
        Set<String> rest = new TreeSet<>(lines);
        others.forEach(rest::remove);
        return rest;
    }

    /** Returns an empty text if there are no lines. */
    private static String complaint(Set<String> lines, String sentence) {
        return lines.isEmpty() ? "" : sentence + "\n  " + String.join("\n  ", lines) + "\n";
    }

    private static void fail(String... complaints) {
        String all = String.join("", complaints);
        if (!all.isEmpty()) {
            throw new AssertionError(all);
        }
    }
}
