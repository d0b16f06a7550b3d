package dev.highlander.job;

import java.time.Instant;
import java.util.Optional;

/**
 * One entry in the history of a job: a run, or consecutive ticks that did not run for one reason.
 *
 * @param tick the time at which the run was due, or the first of the ticks that did not run
 * @param lastTick the last of the ticks that did not run; equal to {@code tick} for a run
 * @param ticks how many ticks this entry stands for. After a long gap in a calendar, it is a lower limit
 * @param outcome what became of the tick
 * @param attempt one for the first try, more for a retry, and zero if nothing began
 * @param byHand whether somebody asked for the run, outside the schedule
 * @param node the node that began the run, or that noticed the ticks
 * @param token the token of that node's term
 * @param began when the run began, by that node's clock
 * @param ended when the run was seen to end
 * @param detail a few words for people, such as the class of an exception; often empty. Messages of exceptions are only logged,
 *     because they may hold secrets
 */
public record RunRecord(
        Instant tick,
        Instant lastTick,
        long ticks,
        Outcome outcome,
        int attempt,
        boolean byHand,
        String node,
        long token,
        Optional<Instant> began,
        Optional<Instant> ended,
        String detail) {
    /** The outcomes of a tick. */
    public enum Outcome {
        /** The run has begun, and no end is recorded yet. */
        RUNNING,
        /** The run has ended without an error. */
        SUCCEEDED,
        /** The run has ended with an error. */
        FAILED,
        /** The run has reached its time limit. It may still be running, if it has no end. */
        TIMED_OUT,
        /** The run's node died, lost the key, or interrupted the run at the end of its grace or for an operator. */
        LOST,
        /** The tick was left out on purpose: the job was still running, its key was paused, or ShedLock skipped it. */
        SKIPPED,
        /** The tick never began, and it is too late now. */
        MISSED,
        /** The tick was due in another term, and nothing shows whether it began. */
        UNKNOWN
    }

    /** Whether the run has begun and was not seen to end. */
    public boolean isOpen() {
        return began.isPresent() && ended.isEmpty() && outcome != Outcome.LOST;
    }
}
