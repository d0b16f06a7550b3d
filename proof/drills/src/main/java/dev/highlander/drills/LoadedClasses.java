package dev.highlander.drills;

import dev.highlander.drills.judge.MachineClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The classes that a JVM loads, with the times. A lambda is one, too. On a busy machine, their number changes less than the time that
 * they take.
 */
final class LoadedClasses {
    private static final Pattern LINE = Pattern.compile("\\[(\\d+)ns\\] (\\S+) source: .*");
    /** The nodes themselves. */
    private static final Pattern NODE = Pattern.compile("dev\\.highlander\\.(drills|bench)\\..*");

    private LoadedClasses() {}

    /** Lets the JVM of a node write them to a file beside its log. */
    static List<String> optionsFor(Path log) {
        return List.of("-Xlog:class+load=info:file=" + beside(log) + ":timenanos");
    }

    private static Path beside(Path log) {
        return log.resolveSibling(log.getFileName() + ".classes");
    }

    /** The number of those that were loaded between two moments of the {@link MachineClock}. */
    static long between(long from, long to, Path log) {
        try (Stream<String> lines = Files.lines(beside(log), StandardCharsets.ISO_8859_1)) {
            return lines.map(LINE::matcher)
                    .filter(Matcher::matches)
                    .filter(line -> from <= Long.parseLong(line.group(1)) && Long.parseLong(line.group(1)) < to)
                    .filter(line -> !NODE.matcher(line.group(2)).matches())
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
