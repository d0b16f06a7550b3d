package dev.highlander.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * One kind of thing that releases offer, as text files with a sorted line for each. Every released line has to stay true in later
 * versions, and everything that this version offers has to have a line.
 *
 * <p>The folder {@code 0.2.0} has all that this release offers, which includes 0.1.0. Each later release has a folder with its
 * additions. The folder {@code unreleased} has what no release offers yet; a release renames it to its version.
 *
 * <p>{@code proof/compatibility/record} adds new lines to {@code unreleased}, and never removes one. Remove a released line only if
 * nobody can miss it, such as a method that implementations no longer need.
 */
public final class Promises {
    private static final Path FOLDER = Path.of("src/test/resources/promises");
    private static final String UNRELEASED = "unreleased";

    private final Path folder;
    private final String name;
    private final boolean records;

    Promises(Path folder, String name, boolean records) {
        this.folder = folder;
        this.name = name;
        this.records = records;
    }

    public static Promises in(String file) {
        return new Promises(FOLDER, file, Boolean.getBoolean("promises.record"));
    }

    /** Fails if a recorded line is not among those of {@code today}, or if one of those is not recorded. */
    public void areExactly(Collection<String> today) throws IOException {
        Set<String> released = released();
        Set<String> unreleased = read(unreleasedFile());
        Set<String> added = without(without(today, released), unreleased);
        if (records && !added.isEmpty()) {
            unreleased.addAll(added);
            Files.createDirectories(unreleasedFile().getParent());
            Files.write(unreleasedFile(), unreleased);
            added.clear();
        }
        fail(
                broken(today),
                complaint(
                        without(unreleased, today),
                        "This version no longer offers these lines of " + unreleasedFile()
                                + ". No release has them, so you may delete them there."),
                complaint(
                        added,
                        "This version offers something that " + name + " lacks. If it is meant to be public, run"
                                + " proof/compatibility/record and commit the result."));
    }

    /** Fails if a released line is not among those of {@code today}. Use this where further lines come and go by chance. */
    public void areAmong(Collection<String> today) throws IOException {
        fail(complaint(released().isEmpty() ? Set.of(name) : Set.of(), "No release has this file."), broken(today));
    }

    /** The lines of all releases. */
    public SortedSet<String> released() throws IOException {
        SortedSet<String> lines = new TreeSet<>();
        try (Stream<Path> versions = Files.list(folder)) {
            for (Path version :
                    versions.filter(each -> !each.endsWith(UNRELEASED)).toList()) {
                lines.addAll(read(version.resolve(name)));
            }
        }
        return lines;
    }

    private String broken(Collection<String> today) throws IOException {
        return complaint(
                without(released(), today),
                "This version breaks released promises of " + name
                        + ". Users or running nodes of earlier versions depend"
                        + " on them. Keep each as it is; deprecate it if something else is better.");
    }

    private Path unreleasedFile() {
        return folder.resolve(UNRELEASED).resolve(name);
    }

    private static Set<String> read(Path file) throws IOException {
        return Files.exists(file) ? new TreeSet<>(Files.readAllLines(file)) : new TreeSet<>();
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
