package dev.highlander.cli.guard;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Holds the processes of one command together, so that all of them can be found and killed. */
interface Enclosure {
    /** No enclosure: processes are found only by their environment and their parents. */
    Enclosure NONE = new Enclosure() {};

    /** Starts the command inside the enclosure. */
    default Process start(ProcessBuilder command) throws IOException {
        return command.start();
    }

    /** The order that describes the enclosure to the guard; empty if the guard needs none. */
    default Optional<String> order() {
        return Optional.empty();
    }

    /** The command's own process, given the result of {@link #start}; empty until it exists. */
    default Optional<ProcessHandle> command(Process started) {
        return Optional.of(started.toHandle());
    }

    /** The helper processes that keep the enclosure alive. They are killed with the enclosure, and get no other signals. */
    default Set<ProcessHandle> keepers(Process started) {
        return Set.of();
    }

    /** The processes in the enclosure that can be listed. */
    default Set<ProcessHandle> members() throws IOException {
        return Set.of();
    }

    /** Records processes that can only be found while the command runs. Called repeatedly. */
    default void recordProcesses() {}

    /** Whether {@link #members} lists every process, including orphans. */
    default boolean listsAll() {
        return false;
    }

    /** Whether {@link #members} also lists the processes that only have the cookie. */
    default boolean needsNoSearch() {
        return false;
    }

    /** Whether the enclosure has no living process, listed or not. */
    default boolean isEmpty() {
        return true;
    }

    /** Kills all processes in the enclosure. */
    default void kill() {}

    /** Removes the empty enclosure. */
    default void close() {}
}
