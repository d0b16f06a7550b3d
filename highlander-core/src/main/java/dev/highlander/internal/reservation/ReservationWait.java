package dev.highlander.internal.reservation;

import dev.highlander.internal.reservation.ReservationMachine.Reserving;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a successor may start under a key that an earlier term may have reserved: rules 5 and 6.
 *
 * <p>Create it only once the hold is startable. Until then, the earlier holder may still make a reservation, and each of its checks
 * extends that reservation without a write. Call {@link #advance} before each event, and {@link #step} after it and at {@link #wakeAt}.
 * Times are those of the monotonic clock, so a suspend never shortens the wait.
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
class ReservationWait implements ReservationAction.Answers {
    private static final long MAX_POLL_NANOS = 1_000_000_000L;

    final TallyMachine tally;

    private final Key key;
    private final long token;
    private final String writer;
    private final long pollNanos;
    private final String within;
    private final LongPredicate hasSeenEndOf;

    private long now;
    private boolean hasLock;
    private long pollAt;
    private long askedAt;
    private long writes;
    private boolean isAsking;
    private boolean mustRead;

    /** Keeps the failure in the status while reads succeed in between. */
    private boolean hasWriteFailed;

    private @Nullable Reservation writing;
    private @Nullable String failure;

    /** The text of the latest answer. */
    private String stored = "";

    /** The latest record that was seen. It differs from {@link #stored} if the store has lost writes. */
    private @Nullable Reservation seen;

    private boolean isReverted;
    private long endsAt;

    /** Whether the {@link #tally} is about the text of the latest answer. */
    private boolean isTallied;

    /** {@code hasSeenEndOf} says whether the lock service has proof that the term with a token is over. */
    ReservationWait(Reserving term, LongPredicate hasSeenEndOf, TallyMachine tally) {
        this.tally = tally;
        this.token = term.token();
        this.key = term.key();
        this.writer = term.writer();
        this.within = term.within();
        this.pollNanos = Math.min(MAX_POLL_NANOS, term.lease().margin());
        this.hasSeenEndOf = hasSeenEndOf;
    }

    /** Sets the time, and the deadline that the lock service gives the hold. */
    void advance(long time, long deadlineOfLock) {
        now = time;
        hasLock = time < deadlineOfLock;
        tally.advance(time);
    }

    @Override
    public void found(String text) {
        if (writing != null && text.equals(stored)) {
            failed(ReservationMachine.REFUSED);
            return;
        }
        answered(text.equals(stored) && hasWriteFailed ? failure : null);
        mustRead = false;
        Reservation record = Reservation.stored(key, text);
        boolean isNews = seen == null || isRenewal(text);
        // If the table is gone, nobody can put the record back, or renew it. Its absence then counts after a whole
        // wait.
        boolean staysMissing = text.isEmpty() && !isNews && askedAt >= endsAt;
        isReverted = seen != null && isOutdated(record, seen) && !staysMissing;
        Reservation latest = seen != null && isReverted ? seen : record;
        endsAt = isNews ? now + waitingNanos(latest) : endsAt;
        seen = latest;
        stored = text;
        isTallied = mayTally(record);
        if (isTallied) {
            tally.saw(text, record.token(), askedAt);
        }
    }

    /**
     * A late answer may show the reservation of a later term, whose checks still extend it without a write. And unlike any other text, a
     * damaged one may come twice.
     */
    private boolean mayTally(Reservation record) {
        return hasLock
                && record.token() < token
                && !record.isFree()
                && !record.isDamaged()
                && !isReverted
                && !hasEnded(record);
    }

    /** Deleting a damaged record ends the wait for it, because both have the token 0. */
    boolean isOutdated(Reservation record, Reservation before) {
        return record.precedes(before);
    }

    boolean isRenewal(String text) {
        return !text.equals(stored);
    }

    long waitingNanos(Reservation record) {
        return record.waitingTime().toNanos();
    }

    @Override
    public void written() {
        found(Objects.requireNonNull(writing).text());
    }

    @Override
    public void failed(String why) {
        hasWriteFailed = writing != null;
        mustRead = true;
        answered(why);
    }

    private void answered(@Nullable String problem) {
        isAsking = false;
        writing = null;
        failure = problem;
        pollAt = now - now % pollNanos + pollNanos; // all keys of a node poll together, in one request
    }

    List<ReservationAction> step() {
        List<ReservationAction> actions = new ArrayList<>();
        if (seen != null && seen.isFree()) {
            actions.addAll(tally.end());
            actions.add(new ReservationAction.Start(stored));
        } else {
            actions.addAll(request());
            actions.addAll(isTallied ? tally.step() : List.of());
        }
        return actions;
    }

    private List<ReservationAction> request() {
        Reservation record = seen;
        if (isAsking) {
            return List.of();
        }
        askedAt = now;
        if (record != null && !mustRead && isReverted) {
            // The holder may have renewed the record before it was lost, so the new text also begins a new wait.
            return write(record.repeated(nextWrite()));
        }
        if (record != null && !mustRead && (now >= endsAt() || hasEnded(record))) {
            return free(record);
        }
        isAsking = now >= pollAt;
        return isAsking ? List.of(new ReservationAction.Read()) : List.of();
    }

    /**
     * Rule 6. Only the end of the reserving term counts, because a term in between may only have waited. A successor that runs the same
     * shared key has already waited for that one, and would otherwise wait twice as long.
     */
    boolean hasEnded(Reservation earlier) {
        return hasSeenEndOf.test(earlier.token()) || earlier.isWithinAnotherTermOf(within);
    }

    /** Only a compare-and-set shows that no renewal has come since the last read, and makes every later one fail. */
    List<ReservationAction> free(Reservation record) {
        return write(record.freed(nextWrite()));
    }

    private String nextWrite() {
        return writer + "." + ++writes;
    }

    private List<ReservationAction> write(Reservation next) {
        isAsking = true;
        writing = next;
        return List.of(new ReservationAction.Write(stored, next));
    }

    long wakeAt() {
        return isAsking ? Long.MAX_VALUE : pollAt;
    }

    /** The end of the wait, unless the holder renews or frees its reservation; zero before the first answer. */
    long endsAt() {
        return isTallied ? Math.min(endsAt, tally.since() + waitingNanos(Objects.requireNonNull(seen))) : endsAt;
    }

    ReservationStatus status() {
        if (failure != null && (seen == null || !seen.isFree())) {
            return new ReservationStatus(Kind.UNKNOWN, failure);
        }
        // The log names the rest of the wait only once, so the stored tally has to be known by then.
        return seen == null || seen.isFree() || hasEnded(seen) || (isTallied && !tally.hasAnswer())
                ? ReservationStatus.NONE
                : new ReservationStatus(Kind.WAITS, seen.node());
    }
}
