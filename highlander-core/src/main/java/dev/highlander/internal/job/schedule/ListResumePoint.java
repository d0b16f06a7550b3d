package dev.highlander.internal.job.schedule;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.ListMark;
import java.util.OptionalLong;

/**
 * Decides what listed jobs know about earlier terms, before the {@link ResumePoint} of each reads its own record. That knowledge is in
 * the {@link ListMark} of their reader.
 *
 * <ul>
 *   <li>The reader's record vouches for theirs. A term may end before it has listed its jobs, and so leave their records as they were. If
 *       it has written the reader's record, it had a store, so it has begun no tick that their records lack.
 *   <li>A doubt is passed on. If the reader's record lacks a term, that term may have begun any tick. Later terms must know that too,
 *       because the one that has noticed it may end before it has written the record of each listed job.
 *   <li>A tick that was due when a job last waited for its turn counts as late only from then. A crash gives the holder no time to note
 *       that in each record, so the end of a long queue would otherwise be missed.
 * </ul>
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
public class ListResumePoint {
    /** Differs from the name of any schedule, so the next tick is computed again. */
    private static final String NO_NEXT_TICK = " ";

    private final long token;
    private final OptionalLong previous;
    private ListMark inherited = ListMark.NONE;

    public ListResumePoint(long token, OptionalLong previous) {
        this.token = token;
        this.previous = previous;
    }

    /**
     * Returns the first mark of this term. Call it again if the first write meets another record.
     *
     * @param isComplete whether the reader's record shows all that the previous term has done
     */
    public ListMark adopt(ListMark stored, boolean isComplete) {
        long known = Math.max(stored.doubtedTerm(), inherited.doubtedTerm());
        long doubted = Math.max(known, isComplete ? 0 : previous.orElse(0));
        // Tokens may fall after a restore, and no record would then ever reach the doubted one.
        inherited = new ListMark(Math.min(doubted, token), stored.waitedUntil(), stored.counts(), stored.refusal());
        return inherited;
    }

    /** Stands in for {@link JobTerm#previous}: a listed job's record is complete if this term or a later one has written it. */
    public OptionalLong previous() {
        return OptionalLong.of(inherited.doubtedTerm());
    }

    /** Adds to the stored record of a listed job how long it has waited. A job that {@code wasRemoved} has waited for nothing. */
    public JobRecord resumed(JobRecord record, boolean wasRemoved, long now) {
        if (record.due() == JobRecord.NEVER) { // its calendar may have failed, and may work now
            return record.by(record.term(), record.ending(), NO_NEXT_TICK);
        }
        long until = Math.min(inherited.waitedUntil(), now);
        boolean hasWaited = !wasRemoved && Math.min(record.due(), record.retryAt()) <= until;
        return hasWaited ? record.withWaited(Math.max(record.waited(), until)) : record;
    }
}
