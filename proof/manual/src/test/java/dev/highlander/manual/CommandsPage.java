package dev.highlander.manual;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import dev.highlander.cli.CommandUnderTest;
import dev.highlander.cli.input.Settings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Writes the commands from the descriptions of their help. An option that several commands have stands once. */
final class CommandsPage {
    private static final List<String> HEAD = List.of("option", "variable", "meaning");

    private record Option(String name, List<String> row) {}

    private final List<CommandSpec> commands = CommandUnderTest.spec().subcommands().values().stream()
            .map(CommandLine::getCommandSpec)
            .toList();
    private final Map<Option, List<String>> users = new LinkedHashMap<>();

    CommandsPage() {
        for (CommandSpec command : commands) {
            options(command)
                    .forEach(option -> users.computeIfAbsent(option, first -> new ArrayList<>())
                            .add(command.name()));
        }
    }

    String commands() {
        Stream<List<String>> rows = commands.stream()
                .map(command -> List.of(
                        "[`%1$s`](#%1$s)".formatted(command.name()),
                        text(command.usageMessage().header())));
        return Markdown.table(List.of("command", "purpose"), rows)
                + commands.stream().map(this::section).collect(joining());
    }

    String sharedOptions() {
        Map<List<String>, List<Option>> groups = users.keySet().stream()
                .filter(this::isShared)
                .collect(groupingBy(users::get, LinkedHashMap::new, toList()));
        return groups.entrySet().stream()
                .map(group -> Markdown.paragraph("For " + Markdown.codes(group.getKey().stream()) + ":") + "\n"
                        + Markdown.table(HEAD, group.getValue().stream().map(Option::row)))
                .collect(joining("\n"));
    }

    private String section(CommandSpec command) {
        UsageMessageSpec usage = command.usageMessage();
        List<String> parts =
                new ArrayList<>(List.of("\n## " + command.name() + "\n", Markdown.paragraph(text(usage.header()))));
        if (usage.customSynopsis().length > 0) {
            parts.add(Markdown.block("text", lines(usage.customSynopsis())));
        }
        Stream.of(usage.description())
                .filter(each -> !each.isBlank())
                .forEach(each -> parts.add(Markdown.paragraph(text(each))));
        // The help has its remarks in parentheses, which a shell would refuse.
        parts.add(Markdown.block("sh", lines(usage.footer()).replaceAll("(?m) {2,}\\((.*)\\)$", "  # $1")));
        if (!options(command).allMatch(this::isShared)) {
            parts.add(Markdown.table(
                    HEAD, options(command).filter(option -> !isShared(option)).map(Option::row)));
        }
        if (options(command).anyMatch(this::isShared)) {
            parts.add(Markdown.paragraph("[Shared options](#shared-options): " + sharedNames(command) + "."));
        }
        if (!usage.exitCodeList().isEmpty()) {
            parts.add(Markdown.table(
                    List.of("exit status", "meaning"),
                    usage.exitCodeList().entrySet().stream()
                            .map(status -> List.of(status.getKey(), text(status.getValue())))));
        }
        return String.join("\n", parts);
    }

    /** Sums up the options that nearly all commands have. */
    private String sharedNames(CommandSpec command) {
        boolean connects = command.findOption("--locks") != null;
        Stream<String> names = options(command)
                .filter(this::isShared)
                .filter(option -> !connects || users.get(option).size() < commands.size() / 2)
                .map(option -> Markdown.code(option.name()));
        return Stream.concat(names, connects ? Stream.of("`--locks` and the other general ones") : Stream.empty())
                .collect(joining(", "));
    }

    private boolean isShared(Option option) {
        return users.getOrDefault(option, List.of()).size() > 1;
    }

    private static Stream<Option> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                .sorted(Comparator.comparingInt(OptionSpec::order).thenComparing(OptionSpec::longestName))
                .map(option -> new Option(
                        option.longestName(),
                        List.of(
                                Markdown.code(String.join(", ", option.names()) + value(option)),
                                Markdown.code(Settings.variable(Settings.name(option))),
                                text(option.description()))));
    }

    private static String value(OptionSpec option) {
        if (option.arity().max() == 0) {
            return "";
        }
        return option.arity().min() == 0 ? "[=" + option.paramLabel() + "]" : " " + option.paramLabel();
    }

    private static String text(String... formats) {
        return Markdown.text(lines(formats));
    }

    private static String lines(String... formats) {
        return Stream.of(formats)
                .map(line -> line.replace("%n", "").replace("%%", "%").strip())
                .collect(joining("\n"));
    }
}
