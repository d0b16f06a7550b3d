package dev.highlander.internal.node;

import dev.highlander.internal.job.JobsStart;
import dev.highlander.internal.singleton.StartWithTerm;
import dev.highlander.internal.supervisor.ChildThreads;
import dev.highlander.job.JobSpec;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.time.Time;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** Gives the runs of jobs the threads of a framework, unless a job or its child has a thread factory of its own. */
public final class JobThreads {
    private JobThreads() {}

    /** Returns any child without jobs unchanged. */
    public static ChildSpec byDefault(ChildSpec child, ThreadFactory factory) {
        if (child.start() instanceof StartWithTerm(String id, JobsStart jobs)
                && child.threadsBy(Time.system()) instanceof ChildThreads own
                && own.factory() == null) {
            List<JobSpec> specs = jobs.specs().stream()
                    .map(job -> job.threads().isPresent() ? job : onThreads(job, factory, own.loader()))
                    .toList();
            return child.start(new StartWithTerm(id, new JobsStart(specs, jobs.open(), jobs.defaultGrace())));
        }
        return child;
    }

    private static JobSpec onThreads(JobSpec job, ThreadFactory factory, @Nullable ClassLoader loader) {
        return job.threads(work -> {
            Thread thread = factory.newThread(work);
            thread.setName(job.name());
            thread.setContextClassLoader(loader);
            return thread;
        });
    }
}
