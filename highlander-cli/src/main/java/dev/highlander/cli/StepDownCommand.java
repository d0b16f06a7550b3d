package dev.highlander.cli;

import dev.highlander.Request;
import dev.highlander.lock.Key;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "step-down",
        customSynopsis = "highlander step-down KEY [--locks URL] [OPTIONS]%n",
        header = "Asks the node that runs a singleton to hand it over to another node.",
        description = {
            "It is stopped within its grace, and another node starts it. If there is no other node, the same node starts it"
                    + " again after a minute.%n",
        },
        exitCodeList = {
            "0:the node has stopped the singleton",
            "1:no reachable node holds the key, or the holder refuses or did not stop within a minute",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service is unreachable",
            "70:a bug in highlander",
        },
        footer = "  highlander step-down mail-relay")
final class StepDownCommand extends RequestCommand {
    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable Key key;

    @Override
    Request request() {
        return Request.stepDown(given(key));
    }
}
