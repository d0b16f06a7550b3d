package dev.highlander.cli;

import dev.highlander.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "drain",
        customSynopsis = "highlander drain NODE [--locks URL] [OPTIONS]%n",
        header = "Stops all singletons of a node, until 'undrain'.",
        description = {
            "Other nodes take over. The drain outlasts a restart if the lock service stores it, as SQL tables,"
                    + " Kubernetes, Redis, MongoDB, lock files and a Postgres with a ledger do.",
            "",
            "If a node was started without --node, give the name of its machine. If a drained node never returns,"
                    + " such as a pod that is replaced, end its drain with 'highlander forget --node NODE'.%n",
        },
        exitCodeList = {
            "0:the node has stopped all its commands",
            "1:the name is unknown, or the node may still run something",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable, or this user may not store the request",
            "70:a bug in highlander",
        },
        footer = "  highlander drain web-1")
final class DrainCommand extends StandstillCommand.OfNode {
    @Option(
            names = "--now",
            order = 2,
            description = "Do not let running jobs finish. An agent stops them at once, and Java after their grace.")
    private boolean now;

    DrainCommand() {
        super(Request::drain);
    }

    @Override
    boolean hurries() {
        return now;
    }
}
