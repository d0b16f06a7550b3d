package dev.highlander.internal.job;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.Notice;
import dev.highlander.internal.job.record.Notices;
import dev.highlander.internal.job.record.RunId;
import dev.highlander.internal.job.record.Suspicions;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.internal.request.NodeNames;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs the {@link Notices} and {@link Suspicions} of one job through all its terms on this node. It does nothing unless the job's task is a
 * {@link Notice.Listener}. All methods run on the agenda of the jobs.
 */
final class JobNotifier {
    private final Optional<Notice.Listener> listener;
    private final Locks locks;
    private final Agenda agenda;
    private final Notices notices;
    private final Suspicions suspicions = new Suspicions();
    private long lastToken = -1;
    private Runnable unwritten = () -> {};
    private Agenda.Timer timeout = () -> {};

    JobNotifier(JobSpec spec, JobStorage storage) {
        listener = spec.task() instanceof Notice.Listener task ? Optional.of(task) : Optional.empty();
        locks = storage.locks();
        agenda = storage.agenda();
        notices = new Notices(new Ticks(spec.schedule()), locks.time().instant());
    }

    void termBegins(long token) {
        lastToken = token;
    }

    /** Gives notice of the outcomes that {@code written} has, and the {@code earlier} record lacks. */
    void recorded(Supplier<Optional<JobRecord>> earlier, JobRecord written) {
        listener.ifPresent(task -> {
            earlier.get().ifPresent(notices::found);
            notices.written(written).forEach(task::noticed);
        });
    }

    /** Lets the notice of {@code run} wait half a lease for the write of {@code record}. */
    void ended(RunId run, JobRecord record) {
        listener.ifPresent(task -> {
            giveUnwritten();
            unwritten = () -> notices.unwritten(run, record).ifPresent(task::noticed);
            long wait = locks.guarantee().lease().orElse(Lease.DEFAULT).nanos() / 2;
            timeout = agenda.at(Time.plus(locks.time().nanos(), wait), this::giveUnwritten);
        });
    }

    /** Ends that wait. Also call this at the end of a term, because the agent may end with it. */
    void giveUnwritten() {
        timeout.cancel();
        unwritten.run();
        unwritten = () -> {};
    }

    /**
     * After a restart or a reload, only the latest entry can show that the record's term was on this machine. A later term that has run nothing
     * leaves no name, so this machine stands in for it, except in an outage, which that holder reports itself.
     */
    boolean isLastHolder(JobRecord record) {
        return listener.isPresent()
                && (record.term() <= lastToken
                        || record.history().stream()
                                .limit(1)
                                .anyMatch(entry -> (entry.token() == record.term()
                                                || locks.condition().isReached())
                                        && NodeNames.isCalled(locks.node().name(), NodeNames.machineOf(entry.node()))));
    }

    void watchRun(Supplier<JobStatus> status) {
        listener.ifPresent(task -> {
            suspicions.ofRun(status.get(), locks.time().instant()).ifPresent(task::suspected);
            suspicions.costOfRun(status.get()).ifPresent(task::noticed);
        });
    }

    void watchWait(long due, Optional<Instant> awaySince) {
        listener.ifPresent(task ->
                suspicions.ofWait(due, awaySince, locks.time().instant()).ifPresent(task::suspected));
    }
}
