package dev.highlander.cli;

import dev.highlander.Request;
import dev.highlander.cli.input.FailedException;
import dev.highlander.lock.Key;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "move",
        customSynopsis = "highlander move KEY --to NODE [--locks URL] [OPTIONS]%n",
        header = "Moves a command to a node that waits for its key.",
        description = {
            "The node that runs the command stops it, and all other nodes leave the key to the one that is named."
                    + " 'highlander status' shows the names of those that wait.%n",
        },
        exitCodeList = {
            "0:the node has the key",
            "1:the node can't take the key or did not get it within a minute, or the holder refuses",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked",
            "70:a bug in highlander",
        },
        footer = "  highlander move mail-relay --to node-b")
final class MoveCommand extends RequestCommand {
    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable Key key;

    @Option(names = "--to", paramLabel = "NODE", order = 1, description = "The node that is to have the key.")
    private @Nullable String to;

    @Override
    Request request() {
        if (to == null || to.isBlank()) {
            throw FailedException.usage("There is no node to move to. Give one by --to, as in --to node-b.");
        }
        return Request.move(given(key), to);
    }
}
