package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.ChildSpec;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Hears of the children in a singleton's tree, on any thread. Each method must return at once. A path consists of the ids below the
 * singleton's own child, such as {@code imports/fetch}.
 */
public interface TreeListener {
    TreeListener NONE = new TreeListener() {};

    /** {@code limit} is the outage grace of a tree around the child, or null if no such tree has one of its own. */
    default void needsOutageGrace(ChildSpec child, @Nullable Duration limit) {}

    /** Counts {@code part} as part of the singleton's work until it has {@code ended}. It may be the singleton's own child. */
    default void follow(WorkProbe part, CompletionStage<?> ended) {}

    /** {@code thread} runs a task, and is about to be interrupted. */
    default void interrupting(Thread thread) {}

    /** The code of the child at {@code path} starts a command, or has a supervisor start one. */
    default void startsCommand(String path) {}

    /** Whether the singleton no longer holds its key. A child may notice that, and throw, before it is asked to stop. */
    default boolean hasLostKey() {
        return false;
    }

    default void starting(String path) {}

    default void started(String path) {}

    default void failed(String path, Throwable cause) {}

    default void ended(String path) {}
}
