package dev.highlander.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Writes the manual page in roff, from the same descriptions as the help texts. */
final class ManPage {
    private final StringBuilder page = new StringBuilder();
    /** Maps the names and description of each option to the command under which it is explained. */
    private final Map<String, String> explained = new HashMap<>();

    private ManPage() {}

    static String of(CommandSpec root) {
        ManPage made = new ManPage();
        made.write(root);
        return made.page.toString();
    }

    private void write(CommandSpec root) {
        UsageMessageSpec usage = root.usageMessage();
        macro("TH", "HIGHLANDER", "1", "", Version.number(), "");
        macro("SH", "NAME");
        line("highlander - " + decapitalized(oneLine(usage.header())));
        macro("SH", "SYNOPSIS");
        List<CommandSpec> commands = root.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .toList();
        commands.stream().flatMap(command -> Stream.of(synopsis(command))).forEach(form -> {
            line(oneLine(form));
            page.append(".br\n");
        });
        macro("SH", "DESCRIPTION");
        paragraphs(usage.description());
        macro("SH", "OPTIONS");
        options(root);
        commands.forEach(this::command);
        macro("SH", "ENVIRONMENT");
        environment();
        macro("SH", "EXAMPLES");
        literal(Stream.of(usage.footer()).filter(text -> text.startsWith("  ")).toList());
    }

    private void command(CommandSpec command) {
        UsageMessageSpec usage = command.usageMessage();
        macro("SH", "HIGHLANDER " + command.name().toUpperCase(java.util.Locale.ROOT));
        paragraphs(usage.header());
        paragraphs(usage.description());
        options(command);
        if (!usage.exitCodeList().isEmpty()) {
            macro("SS", "Exit status");
            usage.exitCodeList().forEach((status, meaning) -> item(status, meaning));
        }
        if (usage.footer().length > 0) {
            macro("SS", "Examples");
            literal(List.of(usage.footer()));
        }
    }

    private static String[] synopsis(CommandSpec command) {
        String[] own = command.usageMessage().customSynopsis();
        return own.length > 0 ? own : new String[] {"highlander " + command.name() + " [OPTIONS]"};
    }

    /** Explains each option only once, because the commands share most options. */
    private void options(CommandSpec command) {
        Map<String, List<String>> before = new LinkedHashMap<>();
        command.options().stream()
                .filter(option -> !option.hidden())
                .sorted(Comparator.comparingInt(OptionSpec::order))
                .forEach(option -> {
                    String meaning = oneLine(option.description());
                    String where = explained.putIfAbsent(names(option) + meaning, command.name());
                    if (where == null) {
                        item(names(option), meaning);
                    } else if (!option.usageHelp() && !option.versionHelp()) {
                        before.computeIfAbsent(where, _ -> new ArrayList<>()).add(option.longestName());
                    }
                });
        before.forEach((where, names) -> {
            page.append(".PP\n");
            line("As for " + where + ": " + String.join(", ", names) + ".");
        });
    }

    private static String names(OptionSpec option) {
        String names = String.join(", ", option.names());
        return option.arity().max() == 0
                ? names
                : option.arity().min() == 0
                        ? names + "[=" + option.paramLabel() + "]"
                        : names + " " + option.paramLabel();
    }

    private void environment() {
        item(
                "HIGHLANDER_LEASE, HIGHLANDER_CONNECT_TIMEOUT, ...",
                "Each option is also a variable, and a line of the file of --config: --lease 30s is"
                        + " HIGHLANDER_LEASE=30s, and lease=30s. The command line overrides variables, which override"
                        + " the file.");
        item(
                "DATABASE_URL",
                "The URL of the Postgres database that holds the locks. It is used unless an option such as --locks names another lock service.");
        item("PGHOST, PGPORT, PGSSLMODE, ...", "Defaults for the parts that a postgres:// URL omits, as in psql.");
        item(
                "PGPASSWORD, PGPASSFILE",
                "The database's password if its URL has none, and the password file. Default: ~/.pgpass.");
        item("HIGHLANDER_KEY, HIGHLANDER_TOKEN, HIGHLANDER_NODE", "Highlander sets these variables for the command.");
        item(
                "HIGHLANDER_JAVA_HOME",
                "The Java to use, 25 or newer. Default: that of JAVA_HOME, or if that is older or missing, the one of the"
                        + " PATH, or else one in /usr/lib/jvm.");
        item("JAVA_HOME", "The Java to use if HIGHLANDER_JAVA_HOME is not set.");
        item(
                "HIGHLANDER_CACHE",
                "The directory of the class archive, which speeds up the start of Java. Default: highlander"
                        + " in XDG_CACHE_HOME or ~/.cache. Empty: none.");
        item("HIGHLANDER_JAVA_OPTIONS", "More options for Java, split at spaces.");
    }

    private void macro(String name, String... arguments) {
        page.append('.').append(name);
        for (String argument : arguments) {
            page.append(" \"").append(escaped(argument).replace("\"", "\\(dq")).append('"');
        }
        page.append('\n');
    }

    private void item(String label, String text) {
        page.append(".TP\n\\fB").append(escaped(label)).append("\\fR\n");
        line(text);
    }

    private void paragraphs(String[] texts) {
        for (String paragraph : texts) {
            if (!paragraph.isBlank()) {
                page.append(".PP\n");
                line(oneLine(paragraph));
            }
        }
    }

    private void literal(List<String> lines) {
        page.append(".nf\n");
        lines.forEach(this::line);
        page.append(".fi\n");
    }

    private void line(String text) {
        String escaped = escaped(text);
        page.append(escaped.startsWith(".") || escaped.startsWith("'") ? "\\&" : "")
                .append(escaped)
                .append('\n');
    }

    /** Resolves {@code %n} and {@code %%}, because picocli's descriptions are format strings. */
    private static String oneLine(String... texts) {
        return List.of(texts).stream()
                .map(text -> String.format(text).strip())
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(" "))
                .replaceAll("\\R", " ");
    }

    private static String decapitalized(String sentence) {
        String without = sentence.endsWith(".") ? sentence.substring(0, sentence.length() - 1) : sentence;
        return Character.toLowerCase(without.charAt(0)) + without.substring(1);
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-");
    }
}
