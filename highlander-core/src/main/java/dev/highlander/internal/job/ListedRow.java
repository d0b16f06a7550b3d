package dev.highlander.internal.job;

import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobTask;
import dev.highlander.job.Schedule;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One job of one reading.
 *
 * @param version changes whenever the ticks do
 * @param isWrong whether the row has no usable schedule, so that its task only reports that
 */
record ListedRow(String name, Schedule schedule, JobTask task, String version, boolean isWrong) {
    static ListedRow of(String name, Schedule schedule, JobTask task) {
        return new ListedRow(
                name,
                schedule,
                task,
                schedule + " " + schedule.initialDelay() + " " + schedule.isAnewEachTerm(),
                false);
    }

    /** The failure of a wrong row's job. Its {@code detail} goes into the history. */
    static final class InvalidRowException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        final String detail;

        private InvalidRowException(String label, String why, Throwable cause) {
            super("The job " + label + " can't be scheduled. " + cause.getMessage(), cause);
            this.detail = Entries.invalidRow(why);
        }
    }

    /** For an error of the user's code. Its message may hold secrets, so the history gets only its class. */
    static ListedRow wrong(String name, Throwable cause) {
        return wrong(name, "Its schedule has thrown " + cause.getClass().getName() + ".", cause);
    }

    /** A wrong row becomes a job that fails once in each term, so the error handler, the history and the status all show it. */
    static ListedRow wrong(String name, String why, Throwable cause) {
        JobTask failing = run -> {
            throw new InvalidRowException(JobRecord.label(run.term().key(), name), why, cause);
        };
        return new ListedRow(name, Schedule.oncePerTerm(), failing, "wrong " + why, true);
    }

    /** Returns the job with the settings of {@code reader}. {@code onFailure} gets the errors of a calendar, which then has no tick. */
    JobSpec specLike(JobSpec reader, JobTask runs, Consumer<Throwable> onFailure) {
        JobSpec spec =
                JobSpec.of(name, guarded(onFailure), runs).retries(isWrong ? 0 : reader.retries(), reader.retryPause());
        spec = reader.timeLimit().map(spec::timeLimit).orElse(spec);
        spec = reader.threads().map(spec::threads).orElse(spec);
        spec = reader.errorHandler().map(spec::errorHandler).orElse(spec);
        spec = reader.hasCatchUp() ? spec.catchUp(reader.catchUp()) : spec;
        spec = reader.runsLateTicks() ? spec : spec.withoutLateTicks();
        return reader.isStartedByAnybody() ? spec.startedByAnybody() : spec;
    }

    /** An error that reached the job's machine would end all jobs of the key. */
    private Schedule guarded(Consumer<Throwable> onFailure) {
        if (schedule.kind() != Schedule.Kind.CALENDAR) {
            return schedule;
        }
        Ticks ticks = new Ticks(schedule);
        return Schedule.calendar(schedule.toString(), after -> {
            try {
                long next = ticks.after(after.toEpochMilli());
                return next == JobRecord.NEVER ? Optional.empty() : Optional.of(Instant.ofEpochMilli(next));
            } catch (RuntimeException | Error e) {
                onFailure.accept(e);
                return Optional.empty();
            }
        });
    }
}
