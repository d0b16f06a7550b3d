package dev.highlander.cli;

import dev.highlander.Request;
import dev.highlander.lock.Key;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "step-down",
        customSynopsis = "highlander step-down KEY [--locks URL] [OPTIONS]%n",
        header = "Asks the node that runs a command to leave it to other nodes.",
        description = {
            "The command has its grace to stop. Then another node starts it. Without another one, the same node starts it"
                    + " again after a minute.%n",
        },
        exitCodeList = {
            "0:the node has stopped the command",
            "1:no node that answers holds the key, or the holder refuses or did not stop within a minute",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked",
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
