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
        header = "Moves a singleton to a node that waits for its key.",
        description = {
            "The holder stops the command, and the node in --to starts it. 'highlander status' lists the nodes that wait for the key.%n",
        },
        exitCodeList = {
            "0:the node has the key",
            "1:the node can't take the key or did not get it within a minute, or the holder refuses",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable",
            "70:a bug in highlander",
        },
        footer = "  highlander move mail-relay --to node-b")
final class MoveCommand extends RequestCommand {
    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable Key key;

    @Option(names = "--to", paramLabel = "NODE", order = 1, description = "The node that should take the key.")
    private @Nullable String to;

    @Override
    Request request() {
        if (to == null || to.isBlank()) {
            throw FailedException.usage("The option --to is missing. Name the target node, as in --to node-b.");
        }
        return Request.move(given(key), to);
    }
}
