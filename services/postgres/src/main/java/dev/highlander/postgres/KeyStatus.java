package dev.highlander.postgres;

import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import java.util.List;
import java.util.Optional;

/**
 * The holder of a key, and the nodes that wait for it.
 *
 * @param key the key. A text key appears as its number if the holder did not answer and no node waits
 * @param holder the holder, if there is one
 * @param state how the key is held
 * @param waiting the names of the nodes that wait for the key
 * @deprecated {@link dev.highlander.lock.KeyDirectory.Entry} is the same for every lock service
 */
@Deprecated(since = "0.3.0")
public record KeyStatus(Key key, Optional<Holder> holder, State state, List<String> waiting) {
    /** How a key is held. */
    public enum State {
        /** The holder says that it may run its child. */
        RUNNING,
        /** The holder has not started its child yet, or is stopping it. */
        HELD,
        /** The holder does not answer. It is frozen, unreachable or busy. */
        SILENT,
        /** Nodes wait for the key, and no node holds it. A session that is not a node may hold it. */
        WANTED
    }
}
