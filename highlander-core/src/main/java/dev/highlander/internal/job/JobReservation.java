package dev.highlander.internal.job;

import dev.highlander.internal.job.schedule.Outlast;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.time.Agenda;

/**
 * Keeps the key reserved for one job: from before a run is recorded until its outcome is stored and its background work has ended, or
 * until the term ends. All methods and callbacks run on the agenda of the jobs.
 */
final class JobReservation {
    private final Outlast outlast;
    private final Reserver reserver;
    private final Agenda agenda;

    private boolean isOpen;

    JobReservation(OpenJob job, Reserver reserver) {
        this.outlast = job.outlast();
        this.reserver = reserver;
        this.agenda = job.storage().agenda();
    }

    @SuppressWarnings("ReferenceEquality")
    void beforeRun(Runnable then) {
        if (reserver == Reserver.NONE) {
            then.run();
            return;
        }
        isOpen = true;
        reserver.reserve(this, outlast.length(), outlast.setting().isPresent(), () -> agenda.execute(then));
    }

    boolean isOpen() {
        return isOpen;
    }

    void free() {
        if (isOpen) {
            isOpen = false;
            reserver.free(this);
        }
    }
}
