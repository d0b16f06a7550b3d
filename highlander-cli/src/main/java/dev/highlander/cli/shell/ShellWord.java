package dev.highlander.cli.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A word or an operator in a line for the shell.
 *
 * @param text the word without its quotes
 * @param start its first place in the line
 * @param end the place after it
 */
public record ShellWord(String text, Kind kind, int start, int end) {
    public enum Kind {
        /** A word that the shell passes on as it is. */
        LITERAL,
        /** A word with a variable, a pattern or a substitution. */
        EXPANDED,
        /** A word that has no closing quote. */
        OPEN,
        OPERATOR,
        COMMENT
    }

    public static final Pattern VARIABLE_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    private static final String OPERATORS = "|&;<>()\n";

    /** Bounds the memory of a split. The rest of a longer line counts as a comment, so only a shell may run it. */
    private static final int MAX_WORDS = 200;

    public static List<ShellWord> split(String line) {
        List<ShellWord> words = new ArrayList<>();
        int at = 0;
        while (at < line.length()) {
            char first = line.charAt(at);
            if (first == ' ' || first == '\t') {
                at++;
                continue;
            }
            ShellWord word;
            if (first == '#' || words.size() == MAX_WORDS) {
                word = new ShellWord("", Kind.COMMENT, at, line.length());
            } else if (OPERATORS.indexOf(first) >= 0) {
                word = new ShellWord(String.valueOf(first), Kind.OPERATOR, at, at + 1);
            } else {
                word = word(line, at);
            }
            words.add(word);
            at = word.end;
        }
        return words;
    }

    private static ShellWord word(String line, int start) {
        StringBuilder text = new StringBuilder();
        boolean expands = line.charAt(start) == '~';
        char quote = 0;
        int at = start;
        for (; at < line.length(); at++) {
            char next = line.charAt(at);
            if (quote == 0 && (next == ' ' || next == '\t' || OPERATORS.indexOf(next) >= 0)) {
                break;
            } else if (quote == 0 && (next == '\'' || next == '"')) {
                quote = next;
            } else if (quote != 0 && next == quote) {
                quote = 0;
            } else if (next == '\\'
                    && quote != '\''
                    && at + 1 < line.length()
                    && (quote == 0 || "$`\"\\\n".indexOf(line.charAt(at + 1)) >= 0)) {
                expands |= line.charAt(++at) == '\n';
                text.append(line.charAt(at));
            } else {
                expands |= quote != '\'' && (quote == 0 ? "$`*?[" : "$`").indexOf(next) >= 0;
                text.append(next);
            }
        }
        return new ShellWord(
                text.toString(), quote != 0 ? Kind.OPEN : expands ? Kind.EXPANDED : Kind.LITERAL, start, at);
    }

    public static boolean hasOpenQuote(String line) {
        return split(line).stream().anyMatch(word -> word.kind == Kind.OPEN);
    }

    public boolean isLiteral() {
        return kind == Kind.LITERAL;
    }

    public boolean isWord() {
        return kind == Kind.LITERAL || kind == Kind.EXPANDED;
    }

    public boolean isAssignment() {
        int equals = text.indexOf('=');
        return equals > 0 && VARIABLE_NAME.matcher(text.substring(0, equals)).matches();
    }

    /** The part after the last slash. */
    public String fileName() {
        return text.substring(text.lastIndexOf('/') + 1);
    }
}
