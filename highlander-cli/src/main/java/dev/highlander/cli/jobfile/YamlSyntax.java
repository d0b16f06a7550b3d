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
 * Parses YAML, and explains its first syntax error. The library's messages are never shown, because they quote the file,
 * and a variable may hold a secret.
 */
final class YamlSyntax {
    private static final Pattern SETTING = Pattern.compile(" *+(?:([\\w-]++):|-)[ \t]++(\\S.*)");
    private static final Pattern ODD_INDENT = Pattern.compile(" *+[\\h&&[^ ]]\\h*+[^#].*");
    private static final Pattern BRACKETED = Pattern.compile("[^:]*+: ++[\\[{]");
    private static final Pattern NO_SPACE = Pattern.compile(" *+[\\w-]++(:\\S| *+=)");
    private static final Pattern ENVIRONMENT = Pattern.compile("(?i)environment[\"']? *+:");
    private static final Pattern COMMENT = Pattern.compile("[ \t]#( .*)?$");
    private static final Set<String> SHOWN = Set.of("schedule", "shell", "command", "on-change", "ready-when");

    private static final String BRACKETS =
            "A list in [ ] or a mapping in { } is not valid here. Close it, and put quotes around each"
                    + " value that has one of # , : [ ] { } or begins with a sign, as in [echo, \"#1\"].";

    private final String source;

    private YamlSyntax(String text) {
        this.source = text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /** Returns the documents that are not empty. Throws a {@link Refusal} for the first error. */
    static List<Yaml> parse(String text) {
        return new YamlSyntax(text).parse();
    }

    private List<Yaml> parse() {
        refuseControlCharacters();
        try {
            return YamlTree.of(source);
        } catch (YamlTree.NeedsQuotes e) {
            throw new Refusal(
                    e.line,
                    hintAboutQuotes(e.line)
                            .orElse(
                                    "YAML takes a value for a tag, a mapping or an unknown alias, because it begins with !, { or"
                                            + " *. Put the value in quotes."));
        } catch (MarkedYamlEngineException e) {
            throw explain(e);
        } catch (YamlEngineException | IllegalArgumentException _) {
            throw new Refusal(
                    Errors.WHOLE_FILE,
                    "The file is not valid YAML. Check its \\ escapes, and lines that begin with a percent sign.");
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

    private Refusal explain(MarkedYamlEngineException e) {
        int found = e.getProblemMark().map(Mark::getLine).orElse(0) + 1;
        int begun = e.getContextMark().map(mark -> mark.getLine() + 1).orElse(found);
        String context = String.valueOf(e.getContext());
        if (ODD_INDENT.matcher(line(found)).matches()) {
            return oddIndent(found);
        }
        if (String.valueOf(e.getProblem()).contains("(TAB)")) {
            return new Refusal(found, "The line has a tab outside a value. Replace it with a space.");
        }
        if (context.contains("quoted scalar")) {
            return new Refusal(
                    begun,
                    context.contains("double")
                            ? "A \\ in double quotes begins an escape, and YAML does not know this one. Use single quotes, or"
                                    + " write \\\\."
                            : "A quote is never closed. Add the closing quote.");
        }
        if (context.contains("flow")) {
            return new Refusal(context.contains("node") ? found : begun, BRACKETS);
        }
        int line = context.contains("simple key") ? begun : found;
        Optional<String> hint = hintAboutQuotes(line);
        if (hint.isPresent()) {
            return new Refusal(line, hint.get());
        }
        if (BRACKETED.matcher(line(line)).lookingAt()) {
            return new Refusal(line, BRACKETS);
        }
        if (!CronLine.possibleUser(line(line)).isEmpty() || line(line).startsWith("*/")) {
            return new Refusal(line, "This is a line of a crontab. Convert the file with agent --import.");
        }
        // YAML takes KEY:VALUE for a text that goes on, and so fails in the next line.
        for (int near = Math.max(1, line - 1); near <= line; near++) {
            if (line(near).contains("\u00a0")) {
                return noBreakSpace(near);
            }
            if (line(near).startsWith("```")) {
                return new Refusal(near, "The line is a Markdown code fence. Remove the lines with ```.");
            }
            if (NO_SPACE.matcher(line(near)).lookingAt()) {
                return new Refusal(near, "The key has no colon and space after it. Write KEY: VALUE.");
            }
        }
        return new Refusal(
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

    /** Whether line {@code number} is among the variables of a job, or is their key. */
    private boolean isInEnvironment(int number) {
        int environment = -1; // the indentation of the key, while its variables follow
        for (String line : source.lines().limit(number).toList()) {
            String content = line.stripLeading();
            int indent = line.length() - content.length();
            if (indent <= environment && !content.isEmpty() && !content.startsWith("#")) {
                environment = -1;
            }
            if (environment < 0 && ENVIRONMENT.matcher(content).find()) {
                environment = indent;
            }
        }
        return environment >= 0;
    }

    /** Returns empty unless the value in line {@code number} needs quotes. */
    private Optional<String> hintAboutQuotes(int number) {
        Matcher setting = SETTING.matcher(line(number));
        if (!setting.matches()) {
            return Optional.empty();
        }
        String key = setting.group(1) == null ? "" : setting.group(1);
        String value = COMMENT.matcher(setting.group(2)).replaceFirst("").strip();
        boolean isShown = !isInEnvironment(number) && SHOWN.contains(key.toLowerCase(Locale.ROOT));
        String remedy = isShown ? "Write " + key + ": " + Yaml.quoted(value) : "Put it in single quotes.";
        return cause(value, isShown)
                .map(why -> "YAML can't read this value without quotes, because it " + why + ". " + remedy);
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
