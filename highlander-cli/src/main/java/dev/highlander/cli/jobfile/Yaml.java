package dev.highlander.cli.jobfile;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** A value of a YAML file. Every scalar is a text, so {@code no} and {@code 027} stay as they were typed. */
sealed interface Yaml {
    /** Stands for the punctuation and indentation around a value. */
    int OVERHEAD = 8;

    int line();

    /** About how many characters the value would have if its aliases were written out. */
    long size();

    /**
     * A scalar.
     *
     * @param isPlain whether it has no quotes
     * @param comment the comment that ends a plain text, with the blanks before it; otherwise empty
     */
    record Text(int line, String text, boolean isPlain, String comment) implements Yaml {
        @Override
        public long size() {
            return text.length() + (long) OVERHEAD;
        }

        boolean isMissing() {
            return isPlain && text.isEmpty();
        }

        /** The text as the name of a setting: {@code Time_Limit} and {@code timeLimit} are {@code time-limit}. */
        String name() {
            return WORD_BREAK.matcher(text).replaceAll("-").toLowerCase(Locale.ROOT);
        }

        private static final Pattern WORD_BREAK = Pattern.compile("[_ ]|(?<=[a-z])(?=[A-Z])");
    }

    record Items(int line, long size, List<Yaml> items) implements Yaml {}

    /** A mapping. It may have a key twice. */
    record Pairs(int line, long size, List<Pair> pairs) implements Yaml {}

    record Pair(Text key, Yaml value) {}

    /** Writes {@code text} in quotes, on one line. */
    static String quoted(String text) {
        if (text.codePoints().allMatch(Yaml::isPrintable) && (text.contains("\"") || text.contains("\\"))) {
            return "'" + text.replace("'", "''") + "'";
        }
        StringBuilder quoted = new StringBuilder("\"");
        text.codePoints().forEach(next -> {
            int usual = "\n\t\"\\".indexOf(next);
            if (usual >= 0) {
                quoted.append('\\').append("nt\"\\".charAt(usual));
            } else if (isPrintable(next)) {
                quoted.appendCodePoint(next);
            } else {
                quoted.append(String.format(Locale.ROOT, "\\u%04x", next));
            }
        });
        return quoted.append('"').toString();
    }

    static boolean isPrintable(int point) {
        return !Character.isISOControl(point) && "\u2028\u2029\ufeff\ufffe\uffff".indexOf(point) < 0;
    }
}
