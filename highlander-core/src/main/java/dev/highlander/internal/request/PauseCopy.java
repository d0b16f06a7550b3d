package dev.highlander.internal.request;

import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.time.Time;
import java.util.List;

/**
 * Decides when a node compares its pauses with their stored copy, and what it writes there. There are no threads, no I/O and no clock.
 *
 * <ul>
 *   <li>The node compares when it starts and after each change, so an idle node sends nothing.
 *   <li>A start waits for the first comparison, and the answer to an asker for the latest, but only briefly.
 *   <li>A resume removes the copy of its pause, and is not stored itself. Nodes without records count versions from zero after a
 *       restart, so a stored resume could overrule a later pause.
 * </ul>
 */
final class PauseCopy {
    static final long RETRY_NANOS = 5_000_000_000L;
    static final long START_NANOS = 10_000_000_000L;
    private static final long ANSWER_NANOS = 3_000_000_000L;
    private static final long NEVER = Long.MAX_VALUE;

    enum Result {
        COPIED,
        /** The node stores no records. */
        ABSENT,
        FAILED
    }

    private List<SharedRecord> compared = List.of();
    private Result result = Result.ABSENT;
    private long dueAt = Long.MIN_VALUE;
    private long busySince = NEVER;
    private long startsAt = NEVER;

    /** Whether a comparison with {@code known} is to begin now. Call {@link #ended} after it. */
    boolean begins(List<SharedRecord> known, long now) {
        if (busySince != NEVER || (now < dueAt && known.equals(compared))) {
            return false;
        }
        compared = known;
        busySince = now;
        dueAt = NEVER;
        startsAt = Math.min(startsAt, Time.plus(now, START_NANOS));
        return true;
    }

    void ended(Result next, long now) {
        boolean hasPause = !compared.stream().allMatch(StandstillRecords::isSpent);
        result = next;
        busySince = NEVER;
        startsAt = Long.MIN_VALUE;
        dueAt = next == Result.FAILED || (next == Result.ABSENT && hasPause) ? Time.plus(now, RETRY_NANOS) : NEVER;
    }

    /** Returns the text that replaces {@code stored}, given what the node knows about that key. An empty text stands for no copy. */
    static String next(String stored, SharedRecord known) {
        if (!known.stamp().isAfter(SharedRecord.of(known.name(), stored).stamp())) {
            return stored;
        }
        return StandstillRecords.isSpent(known) ? "" : known.text();
    }

    boolean delaysStart(long now) {
        return now < startsAt;
    }

    /** Whether nothing is {@code known} that needs a copy, and the first comparison still delays the start of children. */
    boolean isOnlyForStart(List<SharedRecord> known, long now) {
        return known.isEmpty() && delaysStart(now);
    }

    boolean delaysAnswer(long now) {
        return busySince != NEVER && result == Result.COPIED && now - busySince < ANSWER_NANOS;
    }

    /** Whether the copy has all that the node knew at the latest call of {@link #begins}. */
    boolean isCurrent() {
        return busySince == NEVER && result == Result.COPIED;
    }

    /** The next time at which an answer changes by itself. */
    long wakeAt(long now) {
        return Math.min(dueAt > now ? dueAt : NEVER, delaysStart(now) ? startsAt : NEVER);
    }
}
