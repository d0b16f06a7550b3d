package dev.highlander.postgres;

import java.io.IOException;
import java.util.function.Consumer;

/**
 * Shows other nodes that this process lives. It listens, and answers challenges that only a process with its {@link
 * RunId} can answer. Only a guard of your own needs it: see {@link PostgresLocks.Builder#guardedBy}.
 *
 * <p>Only the end of the process may close the socket. No other process may get the socket, by inheritance or by
 * sharing the port. Java closes sockets that a child process would inherit. Native code that forks must do the same.
 */
public final class Lifeline {
    private final RunId run;
    private final dev.highlander.internal.lifeline.Lifeline open;

    private Lifeline(RunId run, dev.highlander.internal.lifeline.Lifeline open) {
        this.run = run;
        this.open = open;
    }

    /**
     * Listens until this process ends.
     *
     * @param run the run id with which the lifeline answers
     * @param wanted the address; port 0 lets the system choose one
     * @param remarks gets sentences for the operator, on the thread that listens
     * @throws IOException with the remedy, if this process can't listen at that address
     */
    public static Lifeline open(RunId run, ListenAddress wanted, Consumer<String> remarks) throws IOException {
        return new Lifeline(
                run, dev.highlander.internal.lifeline.Lifeline.open(run.id, wanted.unwrap(), remarks, reached -> {}));
    }

    /** Returns the address at which this lifeline listens, with the actual port. */
    public ListenAddress address() {
        return ListenAddress.wrap(open.address());
    }

    /** Returns the run id with which this lifeline answers. */
    public RunId run() {
        return run;
    }

    /**
     * Ends all connections in an orderly way, and stops answering. Call this right before the process ends, when all its
     * children are down. Otherwise the system could reset a connection with an unread challenge, and a reset proves no death.
     * Connections to the address are not refused until the process is gone.
     */
    public void hangUp() throws InterruptedException {
        open.hangUp();
    }
}
