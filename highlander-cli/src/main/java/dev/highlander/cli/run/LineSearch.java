package dev.highlander.cli.run;

import java.nio.charset.StandardCharsets;

/** Looks for bytes within a line of a stream that comes in pieces. */
final class LineSearch {
    /** The text to find, with one character for each byte, whatever the encoding. */
    private final String text;
    /** The end of the stream so far, in which the text may have begun. */
    private String end = "";

    LineSearch(byte[] text) {
        this.text = new String(text, StandardCharsets.ISO_8859_1);
    }

    /** Adds the next {@code length} bytes of the stream, and returns whether the text ends within them. */
    boolean isIn(byte[] piece, int length) {
        String stream = end + new String(piece, 0, length, StandardCharsets.ISO_8859_1);
        end = stream.substring(Math.max(0, stream.length() - text.length() + 1));
        return stream.contains(text);
    }
}
