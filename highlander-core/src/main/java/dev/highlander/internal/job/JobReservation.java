package dev.highlander.internal.job;

import dev.highlander.internal.job.schedule.Outlast;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.time.Agenda;
import java.util.HashSet;
import java.util.Set;

/**
 * Keeps the key reserved for one job: from before a run is recorded until its outcome is stored and its background work has ended, or
 * until the term ends. All methods and callbacks run on the agenda of the jobs.
 *
 * <p>The jobs of a list share one instance. So a run that follows another need not wait for the thread of the reservations, and its
 * beginning can share a statement with the outcome of the other.
 */
final class JobReservation {
    private final Outlast outlast;
    private final Reserver reserver;
    private final Agenda agenda;

    private final Set<JobRunner> users = new HashSet<>();
    /** While a request is unanswered, {@link Reserver#isReserved} may still show a reservation that is being freed. */
    private int unanswered;

    JobReservation(OpenJob job, Reserver reserver) {
        this.outlast = job.outlast();
        this.reserver = reserver;
        this.agenda = job.storage().agenda();
    }

    @SuppressWarnings("ReferenceEquality")
    void beforeRun(JobRunner user, Runnable then) {
        if (reserver == Reserver.NONE) {
            then.run();
            return;
        }
        boolean isCovered = !users.isEmpty() && !users.contains(user) && unanswered == 0 && reserver.isReserved();
        users.add(user);
        if (isCovered) {
            then.run();
            return;
        }
        unanswered++;
        reserver.reserve(
                this,
                outlast.length(),
                outlast.setting().isPresent(),
                () -> agenda.execute(() -> {
                    unanswered--;
                    then.run();
                }));
    }

    boolean isOpenFor(JobRunner user) {
        return users.contains(user);
    }

    void free(JobRunner user) {
        if (users.remove(user) && users.isEmpty()) {
            reserver.free(this);
        }
    }
}
