package dev.highlander.cli;

import dev.highlander.cli.input.OptionNames;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.input.Settings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds arguments that Java has decoded wrongly. Java replaces characters that the locale's charset lacks, and all non-ASCII
 * characters if the locale is not installed. That would silently change the key or the command's arguments.
 */
final class MisreadWords {
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
    private static final char REPLACEMENT = '\ufffd';

    private MisreadWords() {}

    /** Returns an error message about the first misread variable or argument; empty if there is none. */
    static Optional<String> find(Map<String, String> environment, String... words) {
        for (String name : OptionNames.ALL) {
            String variable = Settings.variable(name);
            if (environment.getOrDefault(variable, "").indexOf(REPLACEMENT) >= 0) {
                return Optional.of(complaint("the value of " + variable));
            }
        }
        return Arrays.stream(words).anyMatch(MisreadWords::isSuspicious) ? compare(words) : Optional.empty();
    }

    /** A question mark may be real, or Java's replacement for a non-ASCII character. */
    private static boolean isSuspicious(String word) {
        return word.indexOf('?') >= 0 || word.indexOf(REPLACEMENT) >= 0;
    }

    private static Optional<String> compare(String... words) {
        List<String> given;
        try {
            given = List.of(
                    Files.readString(COMMAND_LINE, StandardCharsets.ISO_8859_1).split("\0", -1));
        } catch (IOException _) {
            return Optional.empty(); // This system has no /proc.
        }
        Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
        int first = given.size() - 1 - words.length; // the last argument also ends in a NUL
        for (int i = 0; i < words.length && first >= 0; i++) {
            String read = new String(words[i].getBytes(charset), StandardCharsets.ISO_8859_1);
            if (isSuspicious(words[i]) && !read.equals(given.get(first + i))) {
                return Optional.of(complaint("\"" + PrintableText.of(words[i]) + "\" on the command line"));
            }
        }
        return Optional.empty();
    }

    private static String complaint(String what) {
        return "Java can't read " + what + ", which has characters that this locale does not have. Write them in UTF-8,"
                + " and set LC_ALL to an installed locale such as C.UTF-8.";
    }
}
