package dev.highlander.cli.guard;

import dev.highlander.Term;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Kills a command's whole process tree when this process is killed, or is frozen beyond its deadline. */
interface Guard {
    /** The guard has killed the command, because the deadline passed. */
    String EXPIRED = "expired";
    /** The guard itself was killed. */
    String KILLED = "killed";

    /** The command has to die ahead of its deadline, at which its shared guard would also kill commands that have more time. */
    String EVICTED = "evicted";

    /** Does nothing. Used where no guard is available. */
    Guard NOBODY = new Guard() {};

    default boolean isAlive() {
        return true;
    }

    /** Completes with {@link #EXPIRED}, {@link #KILLED} or {@link #EVICTED} if that happens before {@link #done}. */
    default CompletionStage<String> failed() {
        return new CompletableFuture<>();
    }

    /**
     * Whether other nodes treat the guard's death as proof that the command is dead. If so, the command must be killed without
     * a grace when the guard dies.
     */
    default boolean isWatched() {
        return false;
    }

    /**
     * Whether other nodes still watch an earlier guard, because this guard has not been announced to them. No command may start
     * under such a guard.
     */
    default boolean isUnheardOf() {
        return false;
    }

    /** Whether this guard has other commands too. It then keeps its deadline current itself. */
    default boolean isShared() {
        return false;
    }

    /** Returns the deadline for the command of {@code term}. */
    default Deadline deadline(Term term, Duration margin) throws IOException {
        return new Deadline(term::remaining, margin, this);
    }

    /** Creates the enclosure of the command that this guard is for. */
    default Enclosure enclose(Enclosures kind, String cookie) throws IOException {
        return kind.enclose(cookie);
    }

    /** Sends orders to the guard, one per line. A dead guard is reported by {@link #failed}, not here. */
    default void order(String lines) {}

    /** Tells the guard that nothing is left to guard. */
    default void done() {}

    /** Call this after {@link #done}, before this process ends. Returns when the guard has ended or was killed. */
    default void awaitEnd() {}

    /** Makes the guard kill the command, and returns when all of its processes are dead. */
    default void strike() throws InterruptedException {}
}
