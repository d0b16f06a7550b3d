package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.Contender;
import dev.highlander.cluster.Overlap;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Loss;
import dev.highlander.spi.Moment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** An order of {@link ClusterProtocol} to its runner. The runner carries out all of them, in their order. */
public sealed interface Action {
    record Send(Peer to, ClusterMessage message) implements Action {}

    /** Tells a claimant that it has the key and may start its child. */
    record Granted(long claim, long hold, ClusterKey key, long token, OptionalLong previous, Moment trust)
            implements Action {
        Granted(long claim, long hold, ClusterKey key, long token, Moment trust) {
            this(claim, hold, key, token, OptionalLong.empty(), trust);
        }

        Granted after(long previousToken) {
            return new Granted(claim, hold, key, token, OptionalLong.of(previousToken), trust);
        }
    }

    /** Extends these holds: their lease now counts from {@code trust}. */
    record Trusted(Moment trust, List<Long> holds) implements Action {}

    record Lost(long hold, Loss why) implements Action {}

    record Overlapping(Overlap overlap) implements Action {}

    record Answered(long question, Optional<Contender> holder) implements Action {}

    /** Passes a text to the listeners of its namespace on this node. */
    record Told(String namespace, String text) implements Action {}

    /** Sets or clears the problem that keeps this node from getting keys. */
    record Trouble(Optional<Problem> problem) implements Action {}

    /** Logs a problem. */
    record Alarm(Problem problem) implements Action {}
}
