package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;

/** Decides when each lock is tried: at once if it may be free, and all of them at intervals. */
final class TrySchedule {
    /** The first interval between two tries of a lock that may come free. It grows by a quarter each time. */
    private static final long FIRST_LOOK_NANOS = 1_000_000;
    /**
     * The delay before a freed lock is tried again. By then, the next holder has usually sent {@code run}, which cancels the
     * try.
     */
    private static final long SECOND_TRY_NANOS = 10_000_000;

    private final Lease lease;
    private final DoubleSupplier random;
    private final Set<LockId> tryNow = new LinkedHashSet<>();
    private long pollAt;
    private final SequencedSet<LockId> freedSoon = new LinkedHashSet<>();
    private long lookAt = Long.MAX_VALUE;
    private long nextLook;
    /** Whether all locks in {@code freedSoon} were queued for a try since the last {@code look}. */
    private boolean triedAll;
    /** The time until which each lock is left to a holder that takes it back, the earliest first. */
    private final SequencedMap<LockId, Long> leftUntil = new LinkedHashMap<>();

    /** {@code random} gives numbers in [0, 1). */
    TrySchedule(Lease lease, DoubleSupplier random) {
        this.lease = lease;
        this.random = random;
    }

    void allAt(long at) {
        pollAt = at;
    }

    void now(LockId lock) {
        tryNow.add(lock);
    }

    void never(LockId lock) {
        tryNow.remove(lock);
    }

    /**
     * The lock is free or will be in a moment. The message about that can arrive just before the server releases the lock, so a
     * failed try is repeated.
     */
    void freed(LockId lock, long now) {
        now(lock);
        soon(List.of(lock), now + SECOND_TRY_NANOS);
    }

    /**
     * These locks may soon become free, perhaps all at once. Starting at {@code from}, they are tried often, one at a time
     * and in turn.
     */
    void soon(Collection<LockId> locks, long from) {
        freedSoon.addAll(locks);
        if (!freedSoon.isEmpty()) {
            lookAt = Math.min(lookAt, from);
            nextLook = FIRST_LOOK_NANOS;
        }
    }

    /** Leaves a lock alone for one poll. */
    void leave(LockId lock, long now) {
        leftUntil.remove(lock);
        leftUntil.put(lock, now + Intervals.poll(lease));
    }

    void stopLeaving(LockId lock) {
        leftUntil.remove(lock);
    }

    private long firstLeftUntil() {
        return leftUntil.isEmpty() ? Long.MAX_VALUE : leftUntil.firstEntry().getValue();
    }

    void notSoon(LockId lock) {
        freedSoon.remove(lock);
    }

    void noneSoon() {
        freedSoon.clear();
        lookAt = Long.MAX_VALUE;
    }

    /** If one of the expected locks was free, the others are probably free, too. */
    void got(Collection<LockId> locks) {
        boolean freed = false;
        for (LockId lock : locks) {
            freed |= freedSoon.remove(lock);
        }
        if (freed && !triedAll) {
            triedAll = true;
            tryNow.addAll(freedSoon);
        }
    }

    /**
     * Returns the locks to try now, out of all {@code wanted} ones. {@code isOpen} tells whether this node wants a lock and
     * does not hold it.
     */
    List<LockId> next(Set<LockId> wanted, Predicate<LockId> isOpen, int max, long now) {
        if (now >= pollAt) {
            tryNow.addAll(wanted);
            pollAt = now + pollInterval(wanted.size());
        }
        while (now >= firstLeftUntil()) {
            LockId lock = leftUntil.firstEntry().getKey();
            stopLeaving(lock);
            tryNow.add(lock);
        }
        if (now >= lookAt) {
            look(isOpen, now);
        }
        List<LockId> locks = new ArrayList<>();
        for (var all = tryNow.iterator(); all.hasNext() && locks.size() < max; ) {
            LockId lock = all.next();
            all.remove();
            if (isOpen.test(lock) && !leftUntil.containsKey(lock)) {
                locks.add(lock);
            }
        }
        return locks;
    }

    private void look(Predicate<LockId> isOpen, long now) {
        freedSoon.removeIf(isOpen.negate());
        if (freedSoon.isEmpty() || nextLook > Intervals.poll(lease)) {
            noneSoon();
        } else {
            LockId next = freedSoon.removeFirst();
            freedSoon.add(next); // this lock goes to the end, because others may become free before it
            tryNow.add(next);
            triedAll = false;
            lookAt = now + nextLook;
            nextLook += nextLook / 4;
        }
    }

    /** About a second, with jitter so that nodes do not poll in step. It is longer if a poll takes several statements. */
    private long pollInterval(int locks) {
        long statements = 1L + (locks - 1) / PostgresProtocol.BATCH;
        return Intervals.jittered(Intervals.poll(lease) * Math.max(1, statements), random.getAsDouble());
    }

    /** The time of the next try if nothing happens before. */
    long wakeAt() {
        return Math.min(Math.min(pollAt, lookAt), firstLeftUntil());
    }
}
