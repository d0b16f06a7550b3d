package dev.highlander.cli.guard;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Kills a command's whole process tree when this process is killed, or is frozen beyond its deadline. */
interface Guard {
    /** The guard has killed the command, because the deadline passed. */
    String EXPIRED = "expired";
    /** The guard itself was killed. */
    String KILLED = "killed";

    /** Stands in where no guard is available. */
    Guard NOBODY = new Guard() {};

    default boolean isAlive() {
        return true;
    }

    /** Completes with {@link #EXPIRED} or {@link #KILLED} if either happens before {@link #done}. */
    default CompletionStage<String> failed() {
        return new CompletableFuture<>();
    }

    /**
     * Whether other nodes take the guard's death for the command's. The command then must not outlive it, even for the
     * grace.
     */
    default boolean isWatched() {
        return false;
    }

    /** Whether other nodes watch an earlier guard instead of this one. No command may start under such a guard. */
    default boolean isUnheardOf() {
        return false;
    }

    /** Sends orders, one a line. A dead guard is reported by {@link #failed}, not here. */
    default void order(String lines) {}

    /** Tells the guard that nothing is left to guard. */
    default void done() {}

    /** Makes the guard kill the command, and returns when all of its processes are dead. */
    default void strike() throws InterruptedException {}
}
