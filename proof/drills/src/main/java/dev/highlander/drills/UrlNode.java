package dev.highlander.drills;

import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;

/** A {@link DrillNode} on whichever lock service its URL names. */
public final class UrlNode {
    private UrlNode() {}

    public static void main(String[] args) throws InterruptedException {
        NodeArguments arguments = NodeArguments.parse(args);
        String url = arguments.url() + (arguments.mode().listens() ? "&listen=auto" : "");
        DrillNode.run(arguments, service(url).open(Node.named(arguments.name()), arguments.lease()));
    }

    static LockService service(String url) {
        return LockServices.of(Context.PLAIN).find(LockSettings.of(url).namespace(DrillNode.NAMESPACE));
    }
}
