package dev.highlander.cli;

import dev.highlander.Handover;
import dev.highlander.Handover.Outcome;
import dev.highlander.internal.hint.Requester;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "step-down",
        customSynopsis = "highlander step-down KEY [--locks URL] [OPTIONS]%n",
        header = "Asks the node that runs a command to leave it to other nodes.",
        description = {
            "The command has its grace to stop. Then another node starts it. Without another one, the same node starts it"
                    + " again after a minute.%n",
        },
        exitCodeList = {
            "0:the node is about to stop the command",
            "1:no node that answers holds the key",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked",
            "70:a bug in highlander",
        },
        footer = "  highlander step-down mail-relay")
final class StepDownCommand extends HandoverCommand {
    @Override
    Handover ask(Messages nodes, Key wanted, String asker) throws InterruptedException {
        return Requester.stepDown(nodes, wanted, asker, PATIENCE);
    }

    @Override
    String done(String wanted, String node) {
        return node + " leaves " + wanted + " to other nodes.";
    }

    @Override
    String notDone(String wanted, Outcome why, List<String> known) {
        return why == Outcome.LATE
                ? "the node that holds the key " + wanted + " did not answer the request"
                : "no node " + (known.isEmpty() ? "" : "that answers ") + "holds the key " + wanted;
    }
}
