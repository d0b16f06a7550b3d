package dev.highlander.cli;

import picocli.CommandLine.Command;

@Command(
        name = "resume",
        customSynopsis = "highlander resume KEY [--locks URL] [OPTIONS]%n",
        header = "Lets nodes run a command again that was paused.",
        description = {
            "One of the nodes that wait for the key starts it.%n",
        },
        exitCodeList = {
            "0:nodes may run the command again",
            "1:no node that answers has to do with the key",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked",
            "70:a bug in highlander",
        },
        footer = "  highlander resume mail-relay")
final class ResumeCommand extends StandstillCommand.OfKey {
    ResumeCommand() {
        super(false, "may run again");
    }
}
