package dev.highlander.internal.job.request;

import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.Requester;
import dev.highlander.internal.request.UnsentRequestException;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import dev.highlander.spi.Access;
import java.util.List;
import java.util.function.Function;

/** Sends any request of an operator, from a node or from a visitor. */
public final class Requests {
    private Requests() {}

    /**
     * Blocks until the request has had its effect.
     *
     * @param open the jobs of the asker's own node
     * @param meanwhile begins something that lasts for as long as a drain or a pause waits
     */
    public static Receipt send(
            Request request,
            Access access,
            List<OpenJob> open,
            String asker,
            Function<Messages, Subscription> meanwhile)
            throws InterruptedException {
        return switch (request.action()) {
            case RUN_NOW, STOP -> RunRequest.request(request, access, open, asker);
            case ACKNOWLEDGE -> Acknowledge.request(request, access, asker);
            case FORGET -> Forget.request(request, access, open);
            case STEP_DOWN, MOVE -> {
                DirectorySnapshot snapshot = UnsentRequestException.ifFails(() -> DirectorySnapshot.of(access));
                yield Requester.with(access, asker, requester -> requester.handOver(request, snapshot));
            }
            case DRAIN, UNDRAIN, PAUSE, RESUME -> {
                DirectorySnapshot snapshot = UnsentRequestException.ifFails(() -> DirectorySnapshot.of(access));
                yield Requester.with(access, asker, requester -> {
                    Subscription beside = meanwhile.apply(requester.nodes());
                    try (beside) {
                        return requester.change(request, snapshot);
                    }
                });
            }
        };
    }
}
