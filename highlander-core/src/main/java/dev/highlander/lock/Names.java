package dev.highlander.lock;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Objects;

/** Checks and compares names that people give. */
final class Names {
    /** Unicode's Default_Ignorable_Code_Point, without the Hangul fillers, which are as wide as a letter. */
    private static final String INVISIBLE = "[\\x{AD}\\x{34F}\\x{61C}\\x{17B4}\\x{17B5}\\x{180B}-\\x{180F}"
            + "\\x{200B}-\\x{200F}\\x{202A}-\\x{202E}\\x{2060}-\\x{206F}\\x{FE00}-\\x{FE0F}\\x{FEFF}\\x{FFF0}-\\x{FFF8}"
            + "\\x{1BCA0}-\\x{1BCA3}\\x{1D173}-\\x{1D17A}\\x{E0000}-\\x{E0FFF}]";

    /** Spaces and separators, the empty Braille pattern, and the Hangul fillers. */
    private static final String BLANKS = "[\\s\\p{Z}\\x{2800}\\x{115F}\\x{1160}\\x{3164}\\x{FFA0}]+";

    private Names() {}

    static void check(String what, String text, int maxBytes) {
        Objects.requireNonNull(text, what);
        if (text.isBlank()) {
            throw new IllegalArgumentException("The " + what + " is empty. Give it at least one visible character.");
        }
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                throw new IllegalArgumentException(String.format(
                        "The %s has a control character (U+%04X) at position %d. Use printable characters only.",
                        what, (int) text.charAt(i), i));
            }
        }
        int bytes = encode(what, text).remaining();
        if (bytes > maxBytes) {
            throw new IllegalArgumentException(String.format(
                    "The %s \"%s...\" has %d bytes. Use at most %d bytes of UTF-8.",
                    what, text.substring(0, Math.min(20, text.length())), bytes, maxBytes));
        }
    }

    /**
     * Encodes a text as UTF-8. Unlike {@code getBytes}, it refuses malformed characters instead of replacing them: two
     * texts must not become one.
     */
    static ByteBuffer encode(String what, String text) {
        try {
            return StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "The " + what + " has half of a surrogate pair. Use well-formed Unicode text.", e);
        }
    }

    /**
     * Maps texts that look the same to one normal form. Drops invisible characters and blanks at the ends, makes every
     * run of other blanks one space, and composes accents (NFC).
     */
    static String normal(String text) {
        if (isVisibleAscii(text)) {
            return text;
        }
        String seen = text.replaceAll(INVISIBLE, "").replaceAll(BLANKS, " ").strip();
        return Normalizer.normalize(seen, Normalizer.Form.NFC);
    }

    /** A fast path that spares nearly all programs from loading regular expressions and Unicode tables. */
    private static boolean isVisibleAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) <= ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the text in printable ASCII, with at most {@code max} characters. A long text loses its middle, because
     * the names of machines often differ at the end.
     */
    static String cut(String text, int max) {
        String ascii = text.replaceAll("[^\\x21-\\x7e]", "_");
        int half = (max - 2) / 2;
        return ascii.length() <= max ? ascii : ascii.substring(0, half) + ".." + ascii.substring(ascii.length() - half);
    }
}
