package dev.highlander.cli;

import dev.highlander.Request;
import picocli.CommandLine.Command;

@Command(
        name = "undrain",
        customSynopsis = "highlander undrain NODE [--locks URL] [OPTIONS]%n",
        header = "Lets a drained node claim its keys again.",
        description = {
            "Commands that run elsewhere stay there. 'highlander move' brings one back.%n",
        },
        exitCodeList = {
            "0:the node claims its keys again",
            "1:the name is unknown, or the node stays drained",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable, or this user may not store the request",
            "70:a bug in highlander",
        },
        footer = "  highlander undrain web-1")
final class UndrainCommand extends StandstillCommand.OfNode {
    UndrainCommand() {
        super(Request::undrain);
    }
}
