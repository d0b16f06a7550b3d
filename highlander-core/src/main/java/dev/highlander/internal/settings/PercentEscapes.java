package dev.highlander.internal.settings;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/** Decodes a part of a URL. A plus stays a plus, unlike in the data of a form. */
public final class PercentEscapes {
    private PercentEscapes() {}

    /**
     * Returns {@code text} without escapes. Bytes that are not UTF-8 become U+FFFD.
     *
     * @param subject names the text at the beginning of a message, such as "The URL"
     * @throws IllegalArgumentException for a wrong escape. It does not quote the text, which may be a password
     */
    public static String decode(String text, String subject) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw new IllegalArgumentException(
                    subject + " has a % that is not followed by two hexadecimal digits. Write %25 for a %.");
        }
    }
}
