package dev.highlander.internal.job;

import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.job.JobSpec;
import dev.highlander.supervisor.Child;
import java.util.List;

/** The recipe of a singleton that runs jobs. */
public record JobsStart(List<JobSpec> jobs) implements TermStart {
    @Override
    public Child start(Term term) {
        throw new UnsupportedOperationException();
    }
}
