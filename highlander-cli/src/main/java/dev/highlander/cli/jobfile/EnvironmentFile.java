package dev.highlander.cli.jobfile;

import dev.highlander.cli.input.PrintableText;
import dev.highlander.internal.settings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads lines of {@code NAME=value} as systemd does. It also accepts {@code export} and a comment after a value, as in a
 * {@code .env} file. Nothing is expanded, and the last of two equal names wins.
 */
public final class EnvironmentFile {
    static final int MAX_BYTES = 256 << 10;

    private static final Pattern NOTHING = Pattern.compile("\\s++|[#;][^\n]*+");
    private static final Pattern NAME = Pattern.compile("(?:export[ \t]++(?!=))?([^\\s=]++)[ \t]*+=");
    private static final Pattern END = Pattern.compile("[ \t]*+(?=\n)|[ \t]++#++(?=\\s)[^\n]*+");
    private static final Pattern END_AFTER_QUOTE = Pattern.compile("[ \t]++#[^\n]*+");
    private static final Pattern BLANKS = Pattern.compile("[ \t]++");

    private final String text;
    private final Matcher matcher;
    private int at;

    private EnvironmentFile(String text) {
        this.text = text.replace("\r\n", "\n").replace('\r', '\n') + "\n";
        matcher = NOTHING.matcher(this.text);
    }

    /**
     * Returns the variables of {@code file}.
     *
     * @param asRoot whether to refuse a file that anybody but root can change
     * @throws IOException with a message for people, which never shows a value
     */
    public static Map<String, String> read(Path file, boolean asRoot) throws IOException {
        try {
            if (asRoot) {
                checkRights(file);
            }
            if (Files.exists(file) && !Files.isRegularFile(file)) {
                throw unusable("it is not a regular file"); // A pipe would block the start.
            }
            return new EnvironmentFile(TextFile.read(file, MAX_BYTES, EnvironmentFile::unusable)).variables();
        } catch (Refusal e) {
            throw new IOException(PrintableText.escaped("The environment file " + file + " " + e.text()), e);
        }
    }

    private static void checkRights(Path file) {
        try {
            RootOnly.problem(file).ifPresent(problem -> {
                throw new Refusal(Errors.WHOLE_FILE, problem);
            });
        } catch (IOException e) {
            throw unusable(RootOnly.reason(e));
        }
    }

    private static Refusal unusable(String why) {
        return new Refusal(Errors.WHOLE_FILE, "can't be used: " + why + ". Correct it, or change environment-file.");
    }

    private Map<String, String> variables() {
        if (text.indexOf('\0') >= 0) {
            throw wrong(text.indexOf('\0'), "a NUL character", "Save the file as UTF-8.");
        }
        Map<String, String> variables = new HashMap<>();
        while (at < text.length()) {
            if (skip(NOTHING)) {
                continue;
            }
            if (!skip(NAME)) {
                throw wrong(at, "no NAME=value", "Correct the line, and put a value of several lines in quotes.");
            }
            String name = matcher.group(1);
            if (!Values.VARIABLE.matcher(name).matches()) {
                throw wrong(at, "a name that is not valid in a shell", Values.VARIABLE_RULE);
            }
            variables.put(name, value());
        }
        return Map.copyOf(variables);
    }

    private String value() {
        StringBuilder value = new StringBuilder();
        boolean isBare = false; // Quotes within a bare value are part of it.
        int start = at;
        while (at < text.length() && !skip(END)) {
            char next = text.charAt(at);
            int before = at;
            if (skip(BLANKS)) {
                if (!isBare && before > start) {
                    throw wrong(at, "text after a closing quote", "Put the whole value in one pair of quotes.");
                } else if (text.charAt(at) == '#') {
                    throw wrong(at, "a # that may begin a comment", "Put the value in quotes, or a space after the #.");
                }
                value.append(text, isBare ? before : at, at);
            } else if (!isBare && (next == '"' || next == '\'')) {
                quoted(next, value);
                if (skip(END_AFTER_QUOTE)) {
                    break;
                }
            } else if (next == '\\') {
                escape(value);
                isBare |= !text.startsWith("'\\''", before - 1); // the way of the shell to write a single quote
            } else {
                value.append(next);
                at++;
                isBare = true;
            }
        }
        return value.toString();
    }

    private void quoted(char quote, StringBuilder value) {
        int start = at++;
        while (at < text.length() && text.charAt(at) != quote) {
            if (quote == '"' && text.charAt(at) == '\\' && "\"\\`$\n".indexOf(text.charAt(at + 1)) >= 0) {
                escape(value);
            } else {
                value.append(text.charAt(at++));
            }
        }
        if (at++ == text.length()) {
            throw wrong(start, "a quote that is never closed", "Add the closing quote.");
        }
    }

    private void escape(StringBuilder value) {
        if (text.charAt(at + 1) != '\n') {
            value.append(text.charAt(at + 1));
        }
        at += 2;
    }

    private boolean skip(Pattern pattern) {
        boolean found = matcher.usePattern(pattern).region(at, text.length()).lookingAt();
        at = found ? matcher.end() : at;
        return found;
    }

    private Refusal wrong(int place, String what, String remedy) {
        int line =
                1 + (int) text.chars().limit(place).filter(next -> next == '\n').count();
        return new Refusal(line, "has " + what + " in line " + line + ". " + remedy);
    }
}
