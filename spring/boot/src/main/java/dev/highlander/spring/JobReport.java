package dev.highlander.spring;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;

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
 * @param list sums up the jobs that this job lists; null unless it takes a {@link dev.highlander.job.JobList}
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
        List<RunReport> history,
        @Nullable ListReport list)
        implements OperationResponseBody {
    /**
     * The jobs of a list, as its holder has counted them a few seconds ago.
     *
     * @param listed the number of jobs
     * @param waiting how many wait for their turn
     * @param failing how many are overdue or hang, or have a latest result that is neither a success nor acknowledged
     * @param refused how many rows have got no job
     * @param failingJobs the names of up to ten failing jobs
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record ListReport(int listed, int waiting, int failing, int refused, List<String> failingJobs) {}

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

    static JobReport of(JobStatus job, Optional<ListMark> list) {
        return new JobReport(
                job.name(),
                job.schedule(),
                text(job.next()),
                text(job.lastSuccess()),
                text(job.unsuccessfulSince()),
                job.overdue(),
                job.stored(),
                job.problem().orElse(null),
                job.history().stream().map(JobReport::of).toList(),
                list.map(JobReport::of).orElse(null));
    }

    private static ListReport of(ListMark mark) {
        ListMark.Counts counts = mark.counts();
        return new ListReport(
                counts.listed(),
                counts.waiting(),
                counts.failing(),
                mark.refusal().rows(),
                counts.failingNames());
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
