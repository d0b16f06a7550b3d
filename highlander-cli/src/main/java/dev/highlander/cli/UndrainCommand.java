package dev.highlander.cli;

import picocli.CommandLine.Command;

@Command(
        name = "undrain",
        customSynopsis = "highlander undrain NODE [--locks URL] [OPTIONS]%n",
        header = "Lets a node that was drained claim its keys again.",
        description = {
            "What runs elsewhere stays there. 'highlander move' brings it back.%n",
        },
        exitCodeList = {
            "0:the node claims its keys again",
            "1:no such node answers",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked",
            "70:a bug in highlander",
        },
        footer = "  highlander undrain web-1")
final class UndrainCommand extends StandstillCommand.OfNode {
    UndrainCommand() {
        super(false, "claims its keys again");
    }
}
