package dev.highlander.cli;

import dev.highlander.cli.input.Settings;
import dev.highlander.compatibility.Promises;
import java.io.IOException;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** In the package of the command, which has no public classes for this. */
class PromisedCommandLineTest {
    private final SortedSet<String> lines = new TreeSet<>();

    @Test
    void scripts_for_earlier_versions_still_work() throws IOException {
        CommandLine root = new Cli(Map.of(), System.out, System.err).commands();
        add(root.getCommandSpec());
        String environment = ManPage.of(root.getCommandSpec()).split("\n.SH \"(ENVIRONMENT|EXAMPLES)\"", -1)[1];
        Pattern.compile("[A-Z]+_[A-Z_]*[A-Z]|PG[A-Z]+")
                .matcher(environment.replace("\\fB", ""))
                .results()
                .forEach(variable -> lines.add("highlander and the variable " + variable.group()));

        Promises.in("command-line.txt").areExactly(lines);
    }

    private void add(CommandSpec command) {
        String name = command.qualifiedName();
        lines.add(name);
        command.options().stream().filter(option -> !option.hidden()).forEach(option -> add(name, option));
        command.positionalParameters().forEach(each -> lines.add(name + " " + each.paramLabel() + values(each)));
        command.usageMessage().exitCodeList().keySet().forEach(status -> lines.add(name + " exits with " + status));
        command.subcommands().values().forEach(each -> add(each.getCommandSpec()));
    }

    private void add(String command, OptionSpec option) {
        for (String name : option.names()) {
            String line = command + " " + name;
            lines.add(line + values(option));
            if (option.completionCandidates() != null) {
                option.completionCandidates().forEach(value -> lines.add(line + " " + value));
            }
        }
        if (!option.usageHelp() && !option.versionHelp()) {
            lines.add(command + " reads " + Settings.variable(Settings.name(option)));
        }
    }

    private static String values(ArgSpec option) {
        return switch (option.arity().toString()) {
            case "0" -> "";
            case "0..1" -> "[=VALUE]";
            case "1" -> " VALUE";
            default -> " VALUE " + option.arity();
        };
    }
}
