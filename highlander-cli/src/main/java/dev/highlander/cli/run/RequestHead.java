package dev.highlander.cli.run;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads an HTTP request up to its empty line. It keeps the first line only, because no header changes a reply. */
final class RequestHead {
    static final int MOST_BYTES = 32 * 1024;

    private final StringBuilder firstLine = new StringBuilder();
    private int bytes;
    private int inLine;
    private boolean inHeaders;

    /** Takes the next bytes. Returns true when the request is complete or too large. */
    boolean add(ByteBuffer more) {
        while (more.hasRemaining()) {
            char next = (char) (more.get() & 0xff);
            if (++bytes > MOST_BYTES || (next == '\n' && inHeaders && inLine == 0)) {
                return true;
            }
            if (next == '\n') {
                inHeaders = !firstLine.isEmpty();
                inLine = 0;
            } else if (next != '\r') {
                inLine++;
                if (!inHeaders) {
                    firstLine.append(next);
                }
            }
        }
        return false;
    }

    boolean isTooLarge() {
        return bytes > MOST_BYTES;
    }

    String method() {
        return words()[0];
    }

    /** The path without its query; empty if the request is malformed. */
    Optional<String> path() {
        String[] words = words();
        try {
            return words.length < 3 ? Optional.empty() : Optional.ofNullable(new URI(words[1]).getPath());
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    private String[] words() {
        return firstLine.toString().split(" ", 3);
    }
}
