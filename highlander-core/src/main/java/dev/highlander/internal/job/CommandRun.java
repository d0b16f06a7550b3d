package dev.highlander.internal.job;

import dev.highlander.Term;
import dev.highlander.supervisor.Child;

/** The side of a run that a command needs to account for its end and its background work. Call it on the run's thread. */
public interface CommandRun {
    /**
     * Lets {@code work} go on after the run. It is stopped when the term ends, and the key is kept until it has ended. Its stop must
     * return at once, and must lead to a kill if the work ignores it.
     */
    void leaveInBackground(Child work);

    /** Notes in the run's record that the processes which the command left behind were killed. */
    void noteKilledBackground();

    /** Whether an operator has asked to stop this run. Its tick is not retried then. */
    boolean isStopped();

    /** The term of the key. Unlike the run's own view, it goes on after a stop, so the command keeps its grace. */
    Term wholeTerm();
}
