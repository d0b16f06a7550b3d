package dev.highlander.drills;

import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;

/** A {@link DrillNode} on whichever lock service its URL names. */
public final class UrlNode {
    /** This system property makes a node listen in any mode. */
    static final String LISTENS = "drills.listens";

    private UrlNode() {}

    public static void main(String[] args) throws InterruptedException {
        NodeArguments arguments = NodeArguments.parse(args);
        LockSettings settings = settings(arguments.url());
        if (arguments.ledger()) {
            settings = settings.set("ledger", "true");
        }
        LockService service = LockServices.of(Context.PLAIN)
                .find(
                        arguments.mode().listens() || Boolean.getBoolean(LISTENS)
                                ? settings.set("listen", "auto")
                                : settings);
        DrillNode.run(arguments, service.open(Node.named(arguments.name()), arguments.lease()));
    }

    static LockService service(String url) {
        return LockServices.of(Context.PLAIN).find(settings(url));
    }

    private static LockSettings settings(String url) {
        return LockSettings.of(url).namespace(DrillNode.NAMESPACE);
    }
}
