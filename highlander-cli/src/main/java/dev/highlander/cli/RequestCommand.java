package dev.highlander.cli;

import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.lock.Key;
import dev.highlander.lock.Node;
import org.jspecify.annotations.Nullable;

/** Sends a request to the nodes, and prints the receipt. */
abstract class RequestCommand extends LockServiceCommand {
    /** The request that the command line describes. */
    abstract Request request();

    /** Whether agents should stop their scheduled runs. */
    boolean hurries() {
        return false;
    }

    static Key given(@Nullable Key key) {
        if (key == null) {
            throw FailedException.usage("The key is missing. Give one, such as mail-relay.");
        }
        return key;
    }

    @Override
    public Integer call() {
        Request request;
        try {
            request = request();
        } catch (IllegalArgumentException e) {
            throw FailedException.usage(e);
        }
        LockServiceClient client = place();
        boolean takesForce = switch (request.action()) {
            case RUN_NOW, STOP, ACKNOWLEDGE, FORGET -> false;
            default -> true;
        };
        return print(client.request(request, asker(), hurries()), client, takesForce);
    }

    static String asker() {
        return System.getProperty("user.name") + " on " + Node.here().lastingName();
    }

    /** Returns the exit status. */
    final int print(Receipt receipt, LockServiceClient client, boolean takesForce) {
        if (receipt.succeeded()) {
            out.println(PrintableText.escaped(receipt.message()));
        } else if (receipt.outcome() == Receipt.Outcome.UNKNOWN_NAME) {
            String hint = takesForce ? " If the name and the lock service are right, repeat this with --force." : "";
            printToStderr(
                    "ERROR",
                    receipt.message() + hint + " Asked: " + client + ", in the namespace "
                            + where.namespace().name());
        } else {
            printToStderr("ERROR", receipt.message());
        }
        receipt.warnings().forEach(warning -> printToStderr("WARN", warning));
        return receipt.succeeded() ? ExitStatus.OK : ExitStatus.NOT_HELD;
    }
}
