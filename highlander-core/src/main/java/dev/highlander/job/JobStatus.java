package dev.highlander.job;

import dev.highlander.internal.access.DatabaseAccess;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.request.History;
import dev.highlander.lock.Key;
import dev.highlander.lock.LockSettings;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The state of a job in the whole cluster.
 *
 * @param key the key that the job needs
 * @param name the name of the job
 * @param schedule describes its schedule
 * @param next the next tick; in the past while that tick waits or no node takes it
 * @param lastSuccess the end of the latest run that succeeded
 * @param unsuccessfulSince the earliest tick that was due after the last success. Alert if this is too long ago
 * @param overdue whether a tick should have begun and has not, because a run hangs, no node runs the job, or a clock was wrong;
 *     also true while a run goes on after its time limit
 * @param stored whether the lock service stores this job's record. Otherwise only running nodes know it
 * @param problem why this node can't read or write the record, that it is ahead of the clock, or that the job's list
 *     has refused rows; and what to do
 * @param history the latest runs, and ticks that did not run; the newest first, and at most twenty entries. The last run that
 *     failed, timed out or was stopped by an operator stays among them, and so does the last lost run or missed tick after it
 * @param counts the ticks that this process has accounted for, by their outcomes
 */
public record JobStatus(
        Key key,
        String name,
        String schedule,
        Optional<Instant> next,
        Optional<Instant> lastSuccess,
        Optional<Instant> unsuccessfulSince,
        boolean overdue,
        boolean stored,
        Optional<String> problem,
        List<RunRecord> history,
        Map<RunRecord.Outcome, Long> counts) {
    public JobStatus {
        history = List.copyOf(history);
        counts = Map.copyOf(counts);
    }

    /** Reads all jobs of the default namespace. See {@link #allOf(LockSettings)}. */
    public static List<JobStatus> allOf(String url) throws InterruptedException {
        return allOf(LockSettings.of(url));
    }

    /**
     * Does what {@link dev.highlander.Highlander#history()} does, from a program that is not a node. Blocks.
     *
     * @throws IllegalArgumentException if the URL or a setting is wrong
     * @throws dev.highlander.lock.LocksUnavailableException if the lock service can't be asked
     */
    public static List<JobStatus> allOf(LockSettings settings) throws InterruptedException {
        LockService service = LockServices.of(Context.PLAIN).find(Objects.requireNonNull(settings, "settings"));
        try (Access access = DatabaseAccess.once(service)) {
            return History.read(access, List.of()).jobsWithGapsLogged();
        }
    }

    /** Names this job for people: {@code key/name}, or only the name if it equals the key. */
    public String label() {
        return JobRecord.label(key, name);
    }

    /** The run that has begun and was not seen to end, on any node. */
    public Optional<RunRecord> running() {
        return history.stream().filter(RunRecord::isOpen).findFirst();
    }
}
