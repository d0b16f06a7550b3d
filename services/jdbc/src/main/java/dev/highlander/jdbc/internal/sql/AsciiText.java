package dev.highlander.jdbc.internal.sql;

/** Stores names in ASCII, because a table may have any encoding. It writes {@code \u0142} for a character such as ł. */
public final class AsciiText {
    private AsciiText() {}

    /** Returns at most {@code longest} characters. Names are only for people, so truncation does no harm. */
    static String write(String text, int longest) {
        StringBuilder ascii = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            String next = c < 128 && c != '\\' ? String.valueOf(c) : String.format("\\u%04x", (int) c);
            if (ascii.length() + next.length() > longest) {
                break;
            }
            ascii.append(next);
        }
        return ascii.toString();
    }

    public static String read(String ascii) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < ascii.length(); i++) {
            if (ascii.charAt(i) == '\\' && i + 6 <= ascii.length()) {
                text.append((char) Integer.parseInt(ascii.substring(i + 2, i + 6), 16));
                i += 5;
            } else {
                text.append(ascii.charAt(i));
            }
        }
        return text.toString();
    }
}
