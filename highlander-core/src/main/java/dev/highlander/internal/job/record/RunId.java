package dev.highlander.internal.job.record;

import dev.highlander.job.RunRecord;

/** Names one run of a job, so that a stop that arrives late can't hit the next run. {@code tick} is in milliseconds. */
public record RunId(long token, long tick, int attempt) {
    public static RunId of(RunRecord run) {
        return new RunId(run.token(), run.tick().toEpochMilli(), run.attempt());
    }
}
