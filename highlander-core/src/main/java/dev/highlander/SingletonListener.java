package dev.highlander;

/** Receives the transitions of a singleton in order, on a thread that runs only listeners and logging. */
@FunctionalInterface
public interface SingletonListener {
    /**
     * Handles a transition. An exception is logged. A listener that blocks delays later events,
     * {@link Singleton#await()} and {@link Singleton#closed()}, and nothing else.
     */
    void changed(Transition transition);

    /**
     * Announces a new singleton, before its first transition and under the same rules. Only a listener that was given
     * to {@link Highlander#listener} gets this call. Each start of a wrapped child opens a new singleton.
     */
    default void opened(Singleton singleton) {}
}
