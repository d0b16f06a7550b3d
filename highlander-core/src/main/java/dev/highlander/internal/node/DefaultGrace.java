package dev.highlander.internal.node;

import dev.highlander.internal.job.JobsStart;
import dev.highlander.internal.singleton.StartWithTerm;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;

/** Lets a framework give jobs its own limit for a shutdown. Unlike a grace that the user has set, this limit does not hold in a handover. */
public final class DefaultGrace {
    private DefaultGrace() {}

    /** {@code jobs} must come from {@code Highlander.jobs}. */
    public static ChildSpec set(ChildSpec jobs, Shutdown grace) {
        JobsStart recipe = (JobsStart) ((StartWithTerm) jobs.start()).recipe();
        return jobs.start(new StartWithTerm(jobs.id(), new JobsStart(recipe.specs(), recipe.open(), grace)))
                .shutdown(grace);
    }
}
