package dev.highlander.spring;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The endpoint's report on one job. The fields are those of {@link JobStatus}, with null for an absent value.
 *
 * @param name the name of the job
 * @param schedule describes its schedule
 * @param next the next tick
 * @param lastSuccess the end of the latest run that succeeded
 * @param unsuccessfulSince the earliest tick that was due after the last success
 * @param overdue whether a tick should have begun and has not, or a run goes on after its time limit
 * @param stored whether the lock service stores the job's record
 * @param problem why this instance can't read or write the record
 * @param history the latest runs on all instances, and ticks that did not run; the newest first
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record JobReport(
        String name,
        String schedule,
        @Nullable String next,
        @Nullable String lastSuccess,
        @Nullable String unsuccessfulSince,
        boolean overdue,
        boolean stored,
        @Nullable String problem,
        List<RunReport> history) {

    /**
     * A run, or consecutive ticks that did not run. The fields are those of {@link RunRecord}.
     *
     * @param tick the time at which the run was due, or the first of the ticks
     * @param lastTick the last of the ticks
     * @param ticks how many ticks this entry stands for
     * @param outcome the name of a {@link RunRecord.Outcome}
     * @param attempt one for the first try, and zero if nothing began
     * @param byHand whether somebody asked for the run
     * @param node the instance that began the run, or that noticed the ticks
     * @param token the token of that instance's term
     * @param began when the run began
     * @param ended when the run was seen to end
     * @param detail a few words for people; often empty
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record RunReport(
            String tick,
            String lastTick,
            long ticks,
            String outcome,
            int attempt,
            boolean byHand,
            String node,
            long token,
            @Nullable String began,
            @Nullable String ended,
            String detail) {}

    static JobReport of(JobStatus job) {
        return new JobReport(
                job.name(),
                job.schedule(),
                text(job.next()),
                text(job.lastSuccess()),
                text(job.unsuccessfulSince()),
                job.overdue(),
                job.stored(),
                job.problem().orElse(null),
                job.history().stream().map(JobReport::of).toList());
    }

    private static RunReport of(RunRecord run) {
        return new RunReport(
                run.tick().toString(),
                run.lastTick().toString(),
                run.ticks(),
                run.outcome().name(),
                run.attempt(),
                run.byHand(),
                run.node(),
                run.token(),
                text(run.began()),
                text(run.ended()),
                run.detail());
    }

    private static @Nullable String text(Optional<Instant> time) {
        return time.map(Instant::toString).orElse(null);
    }
}
