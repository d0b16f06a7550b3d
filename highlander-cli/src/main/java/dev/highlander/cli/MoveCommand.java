package dev.highlander.cli;

import dev.highlander.Handover;
import dev.highlander.Handover.Outcome;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.internal.hint.Requester;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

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
            "1:it does not wait for the key, or did not get it within a minute",
            "64:the command line, a variable or the configuration file is wrong",
            "69:the lock service can't be asked",
            "70:a bug in highlander",
        },
        footer = "  highlander move mail-relay --to node-b")
final class MoveCommand extends HandoverCommand {
    @Option(names = "--to", paramLabel = "NODE", order = 1, description = "The node that is to have the key.")
    private @Nullable String to;

    private String target() {
        if (to == null || to.isBlank()) {
            throw FailedException.usage("There is no node to move to. Give one by --to, as in --to node-b.");
        }
        return to;
    }

    @Override
    public Integer call() throws InterruptedException {
        target(); // fails early if --to is missing
        return super.call();
    }

    @Override
    Handover ask(Messages nodes, Key wanted, String asker) throws InterruptedException {
        return Requester.move(nodes, wanted, target(), asker, PATIENCE);
    }

    @Override
    String done(String wanted, String node) {
        return node + " has " + wanted + ".";
    }

    @Override
    String notDone(String wanted, Outcome why, List<String> known) {
        String node = PrintableText.of(target());
        return why == Outcome.LATE
                ? node + " did not get the key " + wanted + " within a minute; 'highlander status' shows who has it"
                : node + " does not wait for the key " + wanted + ", or does not answer";
    }
}
