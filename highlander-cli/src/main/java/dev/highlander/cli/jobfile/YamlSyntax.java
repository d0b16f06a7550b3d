package dev.highlander.cli.jobfile;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Parses YAML, and explains its syntax errors. A value that lacks quotes gets them in memory, so that the errors after it are
 * found too. The library's messages are never shown, because they quote the file, and a variable may hold a secret.
 */
final class YamlSyntax {
    /** Each repair parses the file again. */
    private static final int MAX_REPAIRS = 20;

    private static final Pattern SETTING = Pattern.compile("( *+(?:([\\w-]++):|-)[ \t]++)(\\S.*)");
    private static final Pattern BARE_SCHEDULE = Pattern.compile("(?i) *+schedule:[ \t]++(\\*[ \t/,]|@).*");
    private static final Pattern ODD_INDENT = Pattern.compile(" *+[\\h&&[^ ]]\\h*+[^#].*");
    private static final Pattern BRACKETED = Pattern.compile("[^:]*+: ++[\\[{]");
    private static final Pattern NO_SPACE = Pattern.compile(" *+[\\w-]++(:\\S| *+=)");
    private static final Pattern ENVIRONMENT = Pattern.compile("(?i)environment[\"']? *+:");
    private static final Pattern COMMENT = Pattern.compile("[ \t]#( .*)?$");
    private static final Set<String> SHOWN = Set.of("schedule", "shell", "command", "on-change", "ready-when");

    private static final String BRACKETS =
            "A list in [ ] or a mapping in { } is not valid here. Close it, and put quotes around each"
                    + " value that has one of # , : [ ] { } or begins with a sign, as in [echo, \"#1\"].";

    private final Errors errors;
    private String source;

    private YamlSyntax(String text, Errors errors) {
        this.source = text.replace("\r\n", "\n").replace('\r', '\n');
        this.errors = errors;
    }

    /** Returns the documents that are not empty. Throws a {@link Refusal} for an error that ends the check. */
    static List<Yaml> parse(String text, Errors errors) {
        return new YamlSyntax(text, errors).parse();
    }

    private List<Yaml> parse() {
        refuseControlCharacters();
        for (int repairs = 0; ; repairs++) {
            int line;
            try {
                return YamlTree.of(source);
            } catch (YamlTree.NeedsQuotes e) {
                line = e.line;
                if (!quote(line)) {
                    throw new Refusal(
                            line,
                            "YAML takes a value for a tag, a mapping or an unknown alias, because it begins with !, { or"
                                    + " *. Put the value in quotes.");
                }
            } catch (MarkedYamlEngineException e) {
                line = repair(e);
            } catch (YamlEngineException | IllegalArgumentException e) {
                throw new Refusal(
                        Errors.WHOLE_FILE,
                        "The file is not valid YAML. Check its \\ escapes, and lines that begin with a percent sign.");
            }
            if (repairs == MAX_REPAIRS) {
                throw new Refusal(line, "The check stopped here. Correct the errors so far, and check again.");
            }
        }
    }

    private void refuseControlCharacters() {
        int line = 1;
        for (int i = 0; i < source.length(); i++) {
            char next = source.charAt(i);
            if (next == '\n') {
                line++;
            } else if (next != '\t' && !Yaml.isPrintable(next)) {
                throw new Refusal(
                        line,
                        String.format(Locale.ROOT, "The line has the invisible character U+%04X. ", (int) next)
                                + (next == 0 ? "Save the file as UTF-8." : "Remove it."));
            }
        }
    }

    /** Reports and repairs the cause of {@code e}, and returns its line. */
    private int repair(MarkedYamlEngineException e) {
        int found = e.getProblemMark().map(Mark::getLine).orElse(0) + 1;
        int begun = e.getContextMark().map(mark -> mark.getLine() + 1).orElse(found);
        String context = String.valueOf(e.getContext());
        if (ODD_INDENT.matcher(line(found)).matches()) {
            throw oddIndent(found);
        }
        if (String.valueOf(e.getProblem()).contains("(TAB)")) {
            throw new Refusal(found, "The line has a tab outside a value. Replace it with a space.");
        }
        if (context.contains("quoted scalar")) {
            throw new Refusal(
                    begun,
                    context.contains("double")
                            ? "A \\ in double quotes begins an escape, and YAML does not know this one. Use single quotes, or"
                                    + " write \\\\."
                            : "A quote is never closed. Add the closing quote.");
        }
        if (context.contains("flow")) {
            throw new Refusal(context.contains("node") ? found : begun, BRACKETS);
        }
        int line = context.contains("simple key") ? begun : found;
        if (quote(line)) {
            return line;
        }
        if (BRACKETED.matcher(line(line)).lookingAt()) {
            throw new Refusal(line, BRACKETS);
        }
        if (!CronLine.possibleUser(line(line)).isEmpty() || line(line).startsWith("*/")) {
            throw new Refusal(line, "This is a line of a crontab. Convert the file with agent --import.");
        }
        // YAML takes KEY:VALUE for a text that goes on, and so fails in the next line.
        for (int near = Math.max(1, line - 1); near <= line; near++) {
            if (line(near).contains("\u00a0")) {
                throw noBreakSpace(near);
            }
            if (line(near).startsWith("```")) {
                throw new Refusal(near, "The line is a Markdown code fence. Remove the lines with ```.");
            }
            if (NO_SPACE.matcher(line(near)).lookingAt()) {
                throw new Refusal(near, "The key has no colon and space after it. Write KEY: VALUE.");
            }
        }
        throw new Refusal(
                line,
                "The line is not valid YAML here. Write KEY: VALUE, indent it like the keys beside it, and check the quotes"
                        + " in the lines above.");
    }

    static Refusal oddIndent(int line) {
        return new Refusal(
                line, "The line is indented with a tab or a no-break space, which YAML forbids. Indent with spaces.");
    }

    static Refusal noBreakSpace(int line) {
        return new Refusal(
                line, "The line has a no-break space, as text from a web page does. Replace it with a space.");
    }

    private String line(int number) {
        return source.lines().skip(number - 1L).findFirst().orElse("");
    }

    /** Puts the value in line {@code number} in quotes, if it needs them. Does the same for all later schedules. */
    private boolean quote(int number) {
        StringBuilder repaired = new StringBuilder();
        int at = 0;
        int environment = -1; // the indentation of the key, while its variables follow
        for (String line : (Iterable<String>) source.lines()::iterator) {
            at++;
            String content = line.stripLeading();
            int indent = line.length() - content.length();
            if (indent <= environment && !content.isEmpty() && !content.startsWith("#")) {
                environment = -1;
            }
            if (environment < 0 && ENVIRONMENT.matcher(content).find()) {
                environment = indent;
            }
            String next = line;
            if (at == number || (at > number && BARE_SCHEDULE.matcher(line).matches())) {
                next = quoted(line, at, environment >= 0);
                if (at == number && next.equals(line)) {
                    return false;
                }
            }
            repaired.append(next).append('\n');
        }
        source = repaired.toString();
        return at >= number;
    }

    private String quoted(String line, int number, boolean isSecret) {
        Matcher setting = SETTING.matcher(line);
        if (!setting.matches()) {
            return line;
        }
        String key = setting.group(2) == null ? "" : setting.group(2);
        String value = COMMENT.matcher(setting.group(3)).replaceFirst("").strip();
        boolean isShown = !isSecret && SHOWN.contains(key.toLowerCase(Locale.ROOT));
        Optional<String> cause = cause(value, isShown);
        if (cause.isEmpty()) {
            return line;
        }
        errors.add(
                number,
                "YAML can't read this value without quotes, because it " + cause.get() + ". "
                        + (isShown ? "Write " + key + ": " + Yaml.quoted(value) : "Put it in single quotes."));
        return setting.group(1) + Yaml.quoted(value);
    }

    private static Optional<String> cause(String value, boolean isShown) {
        char first = value.isEmpty() ? ' ' : value.charAt(0);
        int close = "\"'[{".indexOf(first);
        if (close >= 0) {
            int end = value.indexOf("\"']}".charAt(close), 1);
            if (end < 0 || end == value.length() - 1) {
                return Optional.empty();
            }
        }
        if (close >= 0 || "*@`%!,".indexOf(first) >= 0 || (value.length() > 2 && "&|>".indexOf(first) >= 0)) {
            return Optional.of(
                    "begins with " + (isShown ? String.valueOf(first) : "a character that is special in YAML"));
        }
        return value.contains(": ") || value.endsWith(":")
                ? Optional.of("has a colon at the end of a word")
                : Optional.empty();
    }
}
