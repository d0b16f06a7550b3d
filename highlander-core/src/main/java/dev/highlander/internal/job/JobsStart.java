package dev.highlander.internal.job;

import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.internal.supervisor.WorkKind;
import dev.highlander.job.JobSpec;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.time.Time;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The recipe of a singleton that runs jobs.
 *
 * @param open the same jobs on one node; empty until a singleton is opened with this recipe
 * @param defaultGrace the object that stands for "no grace was set". With it, a handover lets the open runs finish
 */
public record JobsStart(List<JobSpec> specs, List<OpenJob> open, Shutdown defaultGrace) implements TermStart {
    public static JobsStart of(List<JobSpec> specs) {
        Set<String> names = new HashSet<>();
        for (JobSpec each : specs) {
            if (!names.add(Key.of(each.name()).normal().toString())) {
                throw new IllegalArgumentException(
                        "Two jobs of one key are called " + each.name() + ". Give each a name of its own.");
            }
        }
        List<String> readers = readersAmong(specs);
        if (readers.size() > 1) { // each would remove the jobs of the other
            throw new IllegalArgumentException("Only one job of a key can list others, but "
                    + String.join(" and ", readers) + " do. Give each a key of its own.");
        }
        return new JobsStart(List.copyOf(specs), List.of(), WorkKind.JOB.grace);
    }

    private static List<String> readersAmong(List<JobSpec> specs) {
        return specs.stream()
                .filter(spec -> spec.task() instanceof ListReading.Marker)
                .map(JobSpec::name)
                .toList();
    }

    /** Throws {@link IllegalStateException} if a job lists others, and the lock service stores no records. Only such a job waits here. */
    public void refuseListWithoutStore(Locks locks) {
        for (String reader : readersAmong(specs)) {
            try {
                locks.jobRecords().absence().ifPresent(why -> {
                    throw new IllegalStateException(JobLog.listNeedsStore(reader) + " " + why);
                });
            } catch (LocksUnavailableException _) {
                // A node must be able to start in an outage. If the store turns out to be absent, each reading fails.
            }
        }
    }

    @Override
    public Child start(Term term) {
        return start(term, Time.system());
    }

    @Override
    public Child start(Term term, Time time) {
        if (open.isEmpty()) {
            throw new IllegalStateException(
                    "The spec of a job can't be started directly. Pass it to Highlander.start or Highlander.wrap.");
        }
        return JobsChild.start(open, term, time);
    }

    @Override
    public boolean diesWithProcess() {
        return true;
    }

    @Override
    public boolean isPrompt() {
        return true;
    }
}
