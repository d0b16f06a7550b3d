package dev.highlander.cli.input;

/** Prepares a user's text for a message: puts it on one line, shortens it, and hides any password of a URL. */
public final class PrintableText {
    private static final int MAX = 60;

    private PrintableText() {}

    public static String of(String text) {
        int url = text.indexOf("://");
        String line = (url < 0 ? text : text.substring(0, url + 3) + "...").replaceAll("\\p{Cntrl}", "?");
        return line.length() <= MAX ? line : line.substring(0, MAX) + "...";
    }
}
