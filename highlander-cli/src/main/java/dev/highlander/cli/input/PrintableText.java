package dev.highlander.cli.input;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prepares a user's text for a message. */
public final class PrintableText {
    private static final int MAX = 60;

    /** The controls of Unicode that change the direction of a line, or break it. */
    private static final String REORDERING =
            "\u061c\u200e\u200f\u2028\u2029\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069";

    private PrintableText() {}

    /** Puts a value on one line, shortens it, and hides any password of a URL. */
    public static String of(String text) {
        int url = text.indexOf("://");
        String line = escaped(url < 0 ? text : text.substring(0, url + 3) + "...");
        return line.length() <= MAX ? line : line.substring(0, MAX) + "...";
    }

    /** Writes control characters as escapes. Raw ones could forge a line of the log, or give orders to a terminal. */
    public static String escaped(String text) {
        StringBuilder shown = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            int usual = "\n\r\t".indexOf(next);
            if (usual >= 0) {
                shown.append('\\').append("nrt".charAt(usual));
            } else if (Character.isISOControl(next)) {
                shown.append(String.format(Locale.ROOT, "\\x%02x", (int) next));
            } else if (REORDERING.indexOf(next) >= 0) {
                shown.append(String.format(Locale.ROOT, "\\u%04x", (int) next));
            } else {
                shown.append(next);
            }
        }
        return shown.toString();
    }

    /** Like {@link #escaped}, but keeps the line ends and tabs of a stack trace. */
    public static String stack(String trace) {
        return trace.lines()
                .map(line -> Stream.of(line.split("\t", -1))
                        .map(PrintableText::escaped)
                        .collect(Collectors.joining("\t", "", "\n")))
                .collect(Collectors.joining());
    }
}
