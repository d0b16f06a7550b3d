package dev.highlander.cli;

import dev.highlander.cli.input.FailedException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;

/** The top-level command, which only has help and subcommands. */
@Command(
        name = "highlander",
        synopsisSubcommandLabel = "COMMAND",
        commandListHeading = "",
        header = "Runs exactly one of anything across a cluster, supervised.",
        description = {
            "Start a command on several machines with 'highlander run' and the same key: one of them runs it, and another"
                    + " one takes over when that stops, dies, hangs or is cut off.%n",
        },
        footer = {
            "  highlander run --key mail-relay --locks postgres://user@db.example/app -- ./relay.sh",
            "  highlander run --key mail-relay -- ./relay.sh              (on the Postgres of DATABASE_URL)",
            "  highlander run --key backup --locks file: -- ./backup.sh   (once on this machine)",
            "  highlander status",
            "  highlander explain --lease 5s                              (shows guarantees and costs)",
            "",
            "'highlander COMMAND --help' shows the examples and common options of a command.",
        })
final class HighlanderCommand implements Callable<Integer> {
    /** The headings of the help, each with its commands. */
    private static final List<Map.Entry<String, String>> TASKS = List.of(
            Map.entry("Run commands", "run agent"),
            Map.entry("See what happens", "status page where history logs"),
            Map.entry("Look after jobs", "start stop acknowledge forget unreserve"),
            Map.entry("Move or hold back work", "drain undrain pause resume move step-down"),
            Map.entry("Set up", "explain schema prepare completion man"));

    /** Sorts the lines of picocli's list, so that the columns of all groups are aligned. */
    static String commandsByTask(Help help) {
        List<String> lines = help.commandList().lines().toList();
        List<String> names = List.copyOf(help.subcommands().keySet());
        StringBuilder text = new StringBuilder();
        for (Map.Entry<String, String> task : TASKS) {
            text.append("%n%s:%n".formatted(task.getKey()));
            Stream.of(task.getValue().split(" "))
                    .forEach(name -> text.append("%s%n".formatted(lines.get(names.indexOf(name)))));
        }
        return text.toString();
    }

    @Override
    public Integer call() {
        throw FailedException.usage("There is no command. Give one, such as run, status or explain.");
    }
}
