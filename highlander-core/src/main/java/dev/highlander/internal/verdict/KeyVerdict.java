package dev.highlander.internal.verdict;

import dev.highlander.Standstill;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.spi.TermHistory.Recorded;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of one key, and its concerns, which include those of its jobs.
 *
 * @param isShared whether a {@code same-machine} names this key, or did so when an agent last had the key
 * @param mayBeWorking whether a copy has started, and is neither stuck nor in a crash loop. Only its node can confirm that it works
 * @param entries the key's entries in the lock service, that of a running holder first
 * @param standbys empty if they are unknown
 * @param pause the key's own, or else that of its shared key
 * @param jobs has only the {@linkplain ListVerdict#shown shown} ones of the listed jobs
 * @param terms the recorded terms, the latest first
 * @param changingSince since when the readings have shown a takeover, or a stop for a pause
 * @param takeover present while the key waits for the successor of a lost node
 * @param lastSeen when a node last had the key, as far as that is known
 * @param end how the last term has ended, if the key has no holder
 */
public record KeyVerdict(
        Key key,
        KeyState state,
        boolean isShared,
        boolean mayBeWorking,
        List<Entry> entries,
        Optional<List<String>> standbys,
        Optional<Standstill> pause,
        List<Job> jobs,
        Optional<ListVerdict> list,
        List<Recorded> terms,
        List<Concern> concerns,
        Optional<Instant> changingSince,
        Optional<Takeover> takeover,
        Instant lastSeen,
        LastTerm.End end) {

    public record Job(JobStatus status, KeyState state, List<Concern> concerns) {
        /** The status for people. A record says "running" until the next holder corrects it, although the run may have died long ago. */
        JobStatus shown() {
            List<RunRecord> history = status.history().stream()
                    .map(run -> run.outcome() == Outcome.RUNNING && state != KeyState.RUNNING
                            ? Entries.ended(run, Outcome.UNKNOWN, JobRecord.NEVER, "its node no longer shows this run")
                            : run)
                    .toList();
            return new JobStatus(
                    status.key(),
                    status.name(),
                    status.schedule(),
                    status.next(),
                    status.lastSuccess(),
                    status.unsuccessfulSince(),
                    status.overdue(),
                    status.stored(),
                    status.problem(),
                    history,
                    status.counts());
        }
    }

    public boolean hasDied() {
        return end == LastTerm.End.OPEN;
    }

    /** Whether its nodes are gone, and nothing shows if they have died or were stopped. */
    boolean hasVanished() {
        return state == KeyState.GONE && end == LastTerm.End.UNKNOWN;
    }

    public Optional<Holder> holder() {
        return entries.stream().findFirst().flatMap(Entry::holder);
    }
}
