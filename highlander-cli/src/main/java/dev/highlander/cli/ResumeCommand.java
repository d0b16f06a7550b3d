package dev.highlander.cli;

import dev.highlander.Request;
import picocli.CommandLine.Command;

@Command(
        name = "resume",
        customSynopsis = "highlander resume KEY [--locks URL] [OPTIONS]%n",
        header = "Lets nodes run a paused command again.",
        description = {
            "One of the nodes that wait for the key starts it.%n",
        },
        exitCodeList = {
            "0:nodes may run the command again",
            "1:the key is unknown, or stays paused",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable, or this user may not store the request",
            "70:a bug in highlander",
        },
        footer = "  highlander resume mail-relay")
final class ResumeCommand extends StandstillCommand.OfKey {
    ResumeCommand() {
        super(Request::resume);
    }
}
