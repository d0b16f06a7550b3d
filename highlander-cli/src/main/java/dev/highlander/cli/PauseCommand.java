package dev.highlander.cli;

import dev.highlander.Request;
import picocli.CommandLine.Command;

@Command(
        name = "pause",
        customSynopsis = "highlander pause KEY [--locks URL] [OPTIONS]%n",
        header = "Stops the work of a key on all nodes, until 'resume'.",
        description = {
            "The pause also applies to nodes that start later. The pause outlasts a restart of all nodes with SQL tables, Kubernetes,"
                    + " Redis, MongoDB, lock files, and a Postgres that has --ledger or stores the state of jobs.%n",
        },
        exitCodeList = {
            "0:the command has stopped on all nodes",
            "1:the key is unknown, or the command may still run",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable, or this user may not store the request",
            "70:a bug in highlander",
        },
        footer = "  highlander pause mail-relay")
final class PauseCommand extends StandstillCommand.OfKey {
    PauseCommand() {
        super(Request::pause);
    }
}
