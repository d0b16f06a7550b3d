package dev.highlander.cli;

import picocli.CommandLine.Command;

@Command(
        name = "pause",
        customSynopsis = "highlander pause KEY [--locks URL] [OPTIONS]%n",
        header = "Has no node run a command until 'resume' permits it.",
        description = {
            "Nodes that start later obey too, if their lock service remembers it: lock files, tables, and a Postgres with a"
                    + " ledger do.%n",
        },
        exitCodeList = {
            "0:the command runs nowhere any more",
            "1:no node that answers has to do with the key, or one did not stop within a minute",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked",
            "70:a bug in highlander",
        },
        footer = "  highlander pause mail-relay")
final class PauseCommand extends StandstillCommand.OfKey {
    PauseCommand() {
        super(true, "is paused");
    }
}
