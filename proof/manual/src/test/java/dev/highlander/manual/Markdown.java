package dev.highlander.manual;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes and reads the tables of the reference. */
final class Markdown {
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    /** Options, URLs, variables and other names that plain text has without quotes. */
    private static final Pattern NAME =
            Pattern.compile("(?<![\\w-])--[a-z][a-z-]*|(?:[\\w:]+://|~/)[^\\s,]*[\\w/]|\\b\\w+_\\w+");

    private Markdown() {}

    static String table(List<String> head, Stream<List<String>> rows) {
        return row(head) + "|---".repeat(head.size()) + "|\n"
                + rows.map(Markdown::row).collect(joining());
    }

    private static String row(List<String> cells) {
        return cells.stream().map(cell -> cell.replace("|", "\\|")).collect(joining(" | ", "| ", " |\n"));
    }

    static String block(String language, String code) {
        return "```" + language + "\n" + code.strip().lines().collect(joining("\n")) + "\n```\n";
    }

    static String code(String name) {
        return name.isEmpty() ? "" : "`" + name + "`";
    }

    static String codes(Stream<String> names) {
        return names.map(Markdown::code).collect(joining(", "));
    }

    /** Puts plain text on one line, and marks the names in it as code. */
    static String text(String plain) {
        return NAME.matcher(plain.strip().replaceAll("\\s+", " "))
                .replaceAll("`$0`")
                .replace("<", "\\<")
                .replace("*", "\\*");
    }

    /** Breaks a line at 140 columns. */
    static String paragraph(String line) {
        return line.replaceAll("(.{1,140})(?: |$)", "$1\n");
    }

    /** The cells of each row that begins with a name. */
    static Stream<List<String>> rows(String page) {
        return page.lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> Stream.of(line.substring(1, line.length() - 1).split("\\|", -1))
                        .map(String::strip)
                        .toList());
    }

    static Stream<String> namesIn(String cell) {
        return CODE.matcher(cell).results().map(name -> name.group(1));
    }
}
