package dev.highlander.cli;

import picocli.CommandLine.Command;

@Command(
        name = "drain",
        customSynopsis = "highlander drain NODE [--locks URL] [OPTIONS]%n",
        header = "Has a node run nothing until 'undrain' permits it.",
        description = {
            "It stops what it runs, and other nodes take over. It may be restarted meanwhile, if its lock service remembers"
                    + " the drain: lock files, tables, and a Postgres with a ledger do.",
            "",
            "A node that was given no name by --node goes by the name of its machine.%n",
        },
        exitCodeList = {
            "0:the node runs nothing any more",
            "1:no such node answers, or it did not stop everything within a minute",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked",
            "70:a bug in highlander",
        },
        footer = "  highlander drain web-1")
final class DrainCommand extends StandstillCommand.OfNode {
    DrainCommand() {
        super(true, "is drained");
    }
}
