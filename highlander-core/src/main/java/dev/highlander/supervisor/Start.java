package dev.highlander.supervisor;

import dev.highlander.time.Time;

/** A recipe for a child: each start makes a new one. */
@FunctionalInterface
public interface Start {
    /**
     * Starts a child, and returns when it runs. May block, and is interrupted when the start is called off. If it still
     * returns a child then, that child is stopped.
     *
     * <p>If this throws, nothing of the child may run any more, because another node may start it then. If it has
     * started children from this package's own recipes, they are stopped first.
     */
    Child start() throws Exception;

    /** Starts a child that needs the clock. The times at which the child will be killed refer to {@code time}. */
    default Child start(Time time) throws Exception {
        return start();
    }

    /** Whether this recipe's children are handed the term of a singleton, through which they can report progress. */
    default boolean isHandedTerm() {
        return false;
    }

    /** Whether this recipe's children end with this process. Threads do, and so does a tree of them; processes that they start do not. */
    default boolean diesWithProcess() {
        return false;
    }

    /**
     * Whether a start returns at once, because it only starts a thread of the child. If so, the caller runs the start
     * directly. Otherwise each start gets a thread of its own.
     */
    default boolean isPrompt() {
        return false;
    }
}
