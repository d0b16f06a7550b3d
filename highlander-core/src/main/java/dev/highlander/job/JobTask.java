package dev.highlander.job;

/** The work of a job. */
@FunctionalInterface
public interface JobTask {
    /** Runs once, on a thread of its own. The run fails if this throws. An interrupt asks it to return soon. */
    void run(Run run) throws Exception;
}
