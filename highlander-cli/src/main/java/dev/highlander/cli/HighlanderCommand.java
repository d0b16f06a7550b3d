package dev.highlander.cli;

import dev.highlander.cli.input.FailedException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** The top-level command, which only has help and subcommands. */
@Command(
        name = "highlander",
        synopsisSubcommandLabel = "COMMAND",
        header = "Runs exactly one of anything across a cluster, supervised.",
        description = {
            "Start a command on several machines with 'highlander run' and the same key: one of them runs it, and another"
                    + " one takes over when that stops, dies, hangs or is cut off.%n",
        },
        footer = {
            "  highlander run --key mail-relay --locks postgres://user@db.example/app -- ./relay.sh",
            "  highlander run --key mail-relay -- ./relay.sh              (DATABASE_URL says where)",
            "  highlander run --key backup --locks file: -- ./backup.sh   (once on this machine)",
            "  highlander status",
            "  highlander explain --lease 5s                              (what that guarantees, and costs)",
            "",
            "'highlander COMMAND --help' shows the examples and common options of a command.",
        })
final class HighlanderCommand implements Callable<Integer> {
    @Override
    public Integer call() {
        throw FailedException.usage("There is no command. Give one, such as run, status or explain.");
    }
}
