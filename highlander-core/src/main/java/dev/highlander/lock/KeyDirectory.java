package dev.highlander.lock;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Lists the keys of a namespace that some node holds or waits for. Its methods block. */
@FunctionalInterface
public interface KeyDirectory {
    /**
     * Asks the lock service for all keys that are held or wanted.
     *
     * @throws LocksUnavailableException if the lock service can't be asked
     */
    List<Entry> read() throws InterruptedException;

    /** A quicker {@link #read}, for a caller that polls. It may show a slow holder as silent instead of waiting for it. */
    default List<Entry> glance() throws InterruptedException {
        return read();
    }

    /** Whether {@code listed}, the key of an {@link Entry}, stands for {@code key}. A lock service may list a key's number. */
    default boolean isListedAs(Key key, Key listed) {
        return key.normal().equals(listed.normal());
    }

    /**
     * Asks the lock service for the names that it knows beyond those in {@link #read}. They tell a misspelt name from a
     * node that is down, and show who has not answered a request. The default knows none.
     *
     * @throws LocksUnavailableException if the lock service can't be asked
     */
    default Roster roster() throws InterruptedException {
        return new Roster(Optional.empty(), Set.of(), Set.of());
    }

    /**
     * The names in a namespace.
     *
     * @param connected the name of each node that is connected now, even if it is frozen or claims nothing; absent if the lock
     *     service does not know them. A name is repeated for each process that has it
     * @param nodes the nodes that stored terms name
     * @param keys the keys that stored terms name
     */
    record Roster(Optional<List<String>> connected, Set<String> nodes, Set<Key> keys) {
        public Roster {
            connected = connected.map(List::copyOf);
            nodes = Set.copyOf(nodes);
            keys = Set.copyOf(keys);
        }
    }

    /** How a key is held. */
    enum State {
        /** The holder says that it may run its child. */
        RUNNING,
        /** The holder has not started its child yet, or is stopping it. Also used if the lock service can't tell. */
        HELD,
        /** The holder does not answer. It is frozen, unreachable or busy. */
        SILENT,
        /** Nodes wait for the key, and no node holds it. */
        WANTED
    }

    /**
     * One key. A key that is held on several sides of a split has an entry for each holder.
     *
     * @param key the key. A lock service that knows only a text key's number gives the number
     * @param state how the key is held
     * @param holder the holder, if there is one and it is known
     * @param waiting the names of the nodes that wait for the key; absent if the lock service does not know them
     */
    record Entry(Key key, State state, Optional<Holder> holder, Optional<List<String>> waiting) {
        public Entry {
            waiting = waiting.map(List::copyOf);
        }

        /** Returns the entry of a lock service that knows only the holder. */
        public static Entry held(Key key, Holder holder) {
            return new Entry(key, State.HELD, Optional.of(holder), Optional.empty());
        }
    }
}
