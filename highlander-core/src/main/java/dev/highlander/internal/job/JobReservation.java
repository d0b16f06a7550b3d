package dev.highlander.internal.job;

import dev.highlander.internal.job.schedule.Outlast;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Duration;

/**
 * Keeps the key reserved for one job: from before a run is recorded until its outcome is stored and its background work has ended. All
 * methods and callbacks run on the agenda of the jobs.
 */
final class JobReservation {
    private final OpenJob job;
    private final Outlast outlast;
    private final Reserver reserver;
    private final Time time;
    private final Agenda agenda;

    private boolean isOpen;
    private Duration length = Duration.ZERO;
    private Duration ofNextRun = Duration.ZERO;
    private Agenda.Timer longRun = () -> {};

    JobReservation(OpenJob job, Reserver reserver, Time time) {
        this.job = job;
        this.outlast = job.outlast();
        this.reserver = reserver;
        this.time = time;
        this.agenda = job.storage().agenda();
    }

    /** The length does not fall yet, because the write of this beginning may also carry the outcome of the previous run. */
    void beforeRun(Runnable then) {
        if (reserver == Reserver.NONE) {
            then.run();
            return;
        }
        ofNextRun = outlast.ofNewRun(job.spec().schedule(), time.instant().toEpochMilli());
        reserve(length.compareTo(ofNextRun) > 0 ? length : ofNextRun, () -> agenda.execute(then));
    }

    void runStarts(boolean hasBackground) {
        if (!isOpen || hasBackground) {
            return; // background work keeps the length and the age of the run that began it
        }
        if (!length.equals(ofNextRun)) {
            reserve(ofNextRun, () -> {});
        }
        longRun.cancel();
        longRun = agenda.at(time.nanos() + Outlast.LONG_RUN.toNanos(), () -> reserve(outlast.ofLongRun(), () -> {}));
    }

    private void reserve(Duration next, Runnable then) {
        isOpen = true;
        length = next;
        reserver.reserve(this, next, outlast.setting().isPresent(), then);
    }

    boolean isOpen() {
        return isOpen;
    }

    void free() {
        if (isOpen) {
            isOpen = false;
            length = Duration.ZERO;
            longRun.cancel();
            reserver.free(this);
        }
    }
}
