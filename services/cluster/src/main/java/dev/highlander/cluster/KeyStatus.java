package dev.highlander.cluster;

import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import java.util.List;
import java.util.Optional;

/**
 * The holder of a key in a cluster, and the nodes that wait for it.
 *
 * @param key the key
 * @param holder the holder, if it is known
 * @param state how the key is held
 * @param waiting the names of the nodes that wait for the key
 * @deprecated {@link dev.highlander.lock.KeyDirectory.Entry} is the same for every lock service
 */
@Deprecated(since = "0.3.0")
public record KeyStatus(Key key, Optional<Holder> holder, State state, List<String> waiting) {
    /** How a key is held. */
    public enum State {
        /** The holder may run its child. */
        RUNNING,
        /** The holder has not started its child yet, or has lost the key and is stopping the child. */
        HELD,
        /** A node that may hold the key does not answer. It is frozen, unreachable or busy. */
        SILENT,
        /** Nodes wait for the key, and nobody holds it. */
        WANTED
    }
}
