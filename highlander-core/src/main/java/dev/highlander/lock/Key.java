package dev.highlander.lock;

import dev.highlander.internal.crypto.Sha256;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The name that a singleton claims: a text or a number. A {@link Namespace} keeps the texts of applications apart. A
 * number is the same for everyone, so programs in other languages can share it.
 */
public sealed interface Key {
    /** The most bytes that a key's text may have. */
    int MAX_BYTES = 200;

    /**
     * Returns the key of {@code text}. The text must not be blank, contain control characters or begin with {@code #}.
     * It may have at most {@value #MAX_BYTES} bytes of UTF-8.
     */
    static Key of(String text) {
        return new Named(text);
    }

    /**
     * Returns the key that stands for all keys that look like this one. Its text has no invisible characters, no blanks
     * at the ends, single spaces for other blanks, and composed accents (NFC). Keys with the same normal form exclude
     * each other.
     *
     * <p>Nearly all keys are their own normal form. Upper and lower case differ.
     */
    default Key normal() {
        return this;
    }

    /** Returns the key of a number. In Postgres it is {@code pg_advisory_lock(number)}. */
    static Key number(long number) {
        return new Numbered(number);
    }

    /** Returns the key of a pair of numbers. In Postgres it is {@code pg_advisory_lock(first, second)}. */
    static Key pair(int first, int second) {
        return new Paired(first, second);
    }

    /**
     * Reads what {@link Object#toString()} writes: {@code mail-relay}, {@code #42} or {@code #1:2}.
     *
     * @throws IllegalArgumentException if {@code text} has none of these forms
     */
    static Key parse(String text) {
        Objects.requireNonNull(text, "key");
        if (!text.startsWith("#")) {
            return of(text);
        }
        String digits = text.substring(1);
        int colon = digits.indexOf(':');
        try {
            return colon < 0
                    ? number(Long.parseLong(digits))
                    : pair(Integer.parseInt(digits.substring(0, colon)), Integer.parseInt(digits.substring(colon + 1)));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "The key \"" + text
                            + "\" begins with # but is not a number. Write #N for a 64-bit number, #N:M for a"
                            + " pair of 32-bit numbers, or a text that does not begin with #.",
                    e);
        }
    }

    /**
     * A text.
     *
     * @param text as {@link Key#of} describes it
     */
    record Named(String text) implements Key {
        public Named {
            Names.check("key", text, MAX_BYTES);
            if (text.startsWith("#")) {
                throw new IllegalArgumentException("The key \"" + text + "\" begins with #, which stands for a number."
                        + " Use another first character, or Key.parse for a number.");
            }
        }

        @Override
        public Key normal() {
            String seen = Names.normal(text);
            if (seen.equals(text)) {
                return this;
            }
            try {
                return parse(seen);
            } catch (IllegalArgumentException _) {
                return this; // the normal form is not a valid key, e.g. if the text is all invisible
            }
        }

        /**
         * The 64-bit number that stands for this text in a lock service that knows only numbers: the first eight bytes,
         * big-endian, of SHA-256 over namespace, a zero byte, and text, in UTF-8. The number never changes, since nodes
         * of old and new versions must exclude each other.
         */
        public long hash(Namespace namespace) {
            return HexFormat.fromHexDigitsToLong(Sha256.of(namespace.name() + '\0' + text), 0, 2 * Long.BYTES);
        }

        /** Written by hand, because the generated method takes 3 ms to link, and is called before a first start. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Named named && named.text.equals(text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /**
     * A 64-bit number.
     *
     * @param value the number
     */
    record Numbered(long value) implements Key {
        /** Written by hand, for the same reason as in {@link Named}. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Numbered that && that.value == value;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(value);
        }

        @Override
        public String toString() {
            return "#" + value;
        }
    }

    /**
     * A pair of 32-bit numbers.
     *
     * @param first the first number
     * @param second the second number
     */
    record Paired(int first, int second) implements Key {
        @Override
        public String toString() {
            return "#" + first + ":" + second;
        }
    }
}
