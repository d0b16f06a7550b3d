package dev.highlander.job;

import dev.highlander.Term;
import dev.highlander.lock.Subscription;
import java.time.Instant;

/** One run of a job, as its task sees it. */
public interface Run {
    /** The name of the job. */
    String job();

    /** The time at which this run was due. A late run and a retry keep their tick. A run by hand has the time of its request. */
    Instant tick();

    /** One for the first try of a tick, two for the first retry, and so on. */
    int attempt();

    /** Whether somebody asked for this run, outside the schedule. */
    boolean isByHand();

    /** The term of the job's key. Many runs share one term, but each has its own {@linkplain Term#onStop stop hooks}. */
    Term term();

    /**
     * Makes {@link Term#current()} work on the calling thread, until the subscription is closed or the run ends. Use this if the task
     * hands its work to another thread. The task must still wait for that thread, and pass interrupts on to it. {@link Term#forEach} does
     * all of that for a list of items.
     */
    Subscription adoptThread();
}
