package dev.highlander.manual;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import dev.highlander.cli.CommandUnderTest;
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

/** Writes the commands from the descriptions of their help. Shared options and common exit statuses stand once. */
final class CommandsPage {
    private static final List<String> HEAD = List.of("option", "meaning");
    private static final List<String> STATUS_HEAD = List.of("exit status", "meaning");
    private static final int MIN_COMMANDS_OF_COMMON_STATUS = 5;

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
        String links = commands.stream()
                .map(command -> "[`%1$s`](#%1$s)".formatted(command.name()))
                .collect(joining(", "));
        Stream<List<String>> common = commands.stream()
                .flatMap(CommandsPage::statuses)
                .filter(this::isCommon)
                .distinct()
                .sorted(Comparator.comparing(status -> status.get(0)));
        return Markdown.paragraph("The commands are " + links + ".")
                + "\nThey share these exit statuses, unless a command's own table gives another meaning:\n\n"
                + Markdown.table(STATUS_HEAD, common)
                + commands.stream().map(this::section).collect(joining());
    }

    String sharedOptions() {
        Map<List<String>, List<Option>> groups = users.keySet().stream()
                .filter(this::isShared)
                .collect(groupingBy(users::get, LinkedHashMap::new, toList()));
        return groups.entrySet().stream()
                .map(group -> Markdown.paragraph(caption(group.getKey())) + "\n"
                        + Markdown.table(HEAD, group.getValue().stream().map(Option::row)))
                .collect(joining("\n"));
    }

    private String caption(List<String> names) {
        Stream<String> others = commands.stream().map(CommandSpec::name).filter(name -> !names.contains(name));
        return areMostCommands(names)
                ? "General options, for all commands except " + Markdown.codes(others) + ":"
                : "For " + Markdown.codes(names.stream()) + ":";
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
        String shared = Markdown.codes(options(command)
                .filter(option -> isShared(option) && !areMostCommands(users.get(option)))
                .map(Option::name));
        if (!shared.isEmpty()) {
            parts.add(Markdown.paragraph("[Shared options](#shared-options): " + shared + "."));
        }
        if (!statuses(command).allMatch(this::isCommon)) {
            parts.add(Markdown.table(STATUS_HEAD, statuses(command).filter(status -> !isCommon(status))));
        }
        return String.join("\n", parts);
    }

    private static Stream<List<String>> statuses(CommandSpec command) {
        return command.usageMessage().exitCodeList().entrySet().stream()
                .map(status -> List.of(status.getKey(), text(status.getValue())));
    }

    private boolean isCommon(List<String> status) {
        return commands.stream()
                        .flatMap(CommandsPage::statuses)
                        .filter(status::equals)
                        .count()
                >= MIN_COMMANDS_OF_COMMON_STATUS;
    }

    private boolean areMostCommands(List<String> names) {
        return names.size() > commands.size() / 2;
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
