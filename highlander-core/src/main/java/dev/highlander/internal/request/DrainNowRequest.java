package dev.highlander.internal.request;

import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The text of {@code drain --now}. It asks a node not to wait for the runs of its jobs, and has no effect unless that node is drained.
 * The asker repeats it while it waits for the drain.
 */
public final class DrainNowRequest {
    private static final String FIRST = "agent-hurry";

    private DrainNowRequest() {}

    /** Returns the name of the drained node, or nothing for any other text. */
    public static Optional<String> nodeIn(String text) {
        return text.startsWith(FIRST + " ")
                ? MessageCodec.read(text, words -> words[1]).stream().findFirst()
                : Optional.empty();
    }

    /** Sends the text every second, until the result is closed. */
    public static Subscription repeat(Messages nodes, String node) {
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(Daemons.factory("highlander-hurry"));
        var _ = timer.scheduleWithFixedDelay(
                () -> nodes.send(MessageCodec.message(FIRST, node)), 0, 1, TimeUnit.SECONDS);
        return timer::shutdown;
    }
}
