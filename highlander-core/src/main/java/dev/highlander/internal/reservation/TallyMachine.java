package dev.highlander.internal.reservation;

import dev.highlander.internal.reservation.ReservationAction.ReadTally;
import dev.highlander.internal.reservation.ReservationAction.WriteTally;
import dev.highlander.internal.reservation.ReservationMachine.Reserving;
import dev.highlander.internal.shared.SharedRecord;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides what a {@link ReservationWait} takes over from earlier waits, and what it leaves to later ones: rules 10 and 11. It adds up
 * times that each waiter has measured on its own monotonic clock, and stores the sum once a lease. The wait drives this machine.
 *
 * <p>This class is not final, so that tests can drop each rule.
 *
 * <p>The stored text is {@code waited HASH MILLIS FIRST LAST PREVIOUS}. The reservation with that hash has been unchanged for
 * {@code MILLIS}, and the terms from {@code FIRST} to {@code LAST}, which follow {@code PREVIOUS}, have only waited. Time in which the lock
 * service is away or no node waits may not count, so each restart of the waiting node costs a settle and up to a lease more.
 */
class TallyMachine implements ReservationAction.Answers {
    /** The tally of an earlier wait of this process, whose text still stood at the time {@code at}. */
    record Memory(WaitTally tally, long at) {
        static final Memory NONE = new Memory(WaitTally.NONE, 0);
    }

    /** Differs from the hash of each text, so the next wait distrusts the stored tally too. */
    private static final String UNMATCHABLE_HASH = "reverted";

    private final Reserving term;
    private long now;

    // The text with this hash had stood for so long at that time.
    private String hash;
    private long unchangedNanos;
    private long measuredAt;
    private long reservingToken;

    /** The last term in which this process has waited before; zero if there is none, or once this term has stored its tally. */
    private long lastOwnWait;

    /** Whether this process has seen another text of the same reservation, which a failover may have taken back. */
    private boolean mayHaveReverted;

    // The terms from the first to this one have only waited.
    private long firstToken;
    private long previous;

    // The record.
    private String stored = "";
    private boolean isKnown;
    private boolean isAsking;
    private boolean hasAnswer;
    private long retryAt = Long.MIN_VALUE;

    /**
     * The time between two holds counts only since {@code connectedAt}. Before that, the holder may have renewed its reservation on a
     * server that has since been replaced.
     */
    TallyMachine(Reserving term, OptionalLong previousToken, Memory memory, long connectedAt) {
        this.term = term;
        this.hash = memory.tally.hash();
        this.unchangedNanos = memory.tally.stood().toNanos();
        this.measuredAt = Math.max(memory.at, connectedAt);
        this.lastOwnWait = hash.isEmpty() ? 0 : memory.tally.last();
        this.firstToken = term.token();
        this.previous = previousToken.orElse(0);
        skip(memory.tally);
    }

    void advance(long time) {
        now = time;
    }

    /** A read that was sent at {@code askedAt} has found {@code text}, which is the reservation of the term {@code token}. */
    void saw(String text, long token, long askedAt) {
        String seen = SharedRecord.nameOf(text);
        if (!seen.equals(hash)) {
            mayHaveReverted |= token < lastOwnWait;
            hash = seen;
            unchangedNanos = 0;
            measuredAt = now;
        } else if (askedAt > measuredAt) {
            unchangedNanos += askedAt - measuredAt;
            measuredAt = askedAt;
        }
        reservingToken = token;
    }

    @Override
    public void found(String text) {
        if (isKnown) {
            retryAt = now + term.lease().nanos(); // a write has met another text, or was refused
        }
        answered(true);
        stored = text;
        WaitTally other = WaitTally.parse(text).orElse(WaitTally.NONE);
        if (!mayHaveReverted && other.hash().equals(hash) && now - other.stood().toNanos() < since()) {
            unchangedNanos = other.stood().toNanos();
            measuredAt = now;
        }
        if (reservingToken < other.first()) { // none of them has started, or it would have freed this reservation
            skip(other);
        }
    }

    /** Rule 11. The row must have no gap, because a term that left no tally may be that of a node that ignores reservations. */
    private void skip(WaitTally waiters) {
        if (previous > 0
                && waiters.first() <= previous
                && previous <= waiters.last()
                && waiters.last() < term.token()) {
            firstToken = waiters.first();
            previous = waiters.previous();
        }
    }

    @Override
    public void written() {
        mayHaveReverted = false;
        lastOwnWait = 0;
        answered(true);
    }

    @Override
    public void failed(String why) {
        answered(false);
        retryAt = now + term.lease().nanos();
    }

    private void answered(boolean isStoredKnown) {
        isAsking = false;
        hasAnswer = true;
        isKnown = isStoredKnown;
    }

    List<ReservationAction> step() {
        if (isAsking || now < retryAt || (isKnown && !hasNews())) {
            return List.of();
        }
        isAsking = true;
        return List.of(isKnown ? write(tally(hash, unchangedNanos).text()) : new ReadTally());
    }

    /** A living holder renews more often than once a lease, so waiting for it costs only one write. */
    private boolean hasNews() {
        WaitTally old = WaitTally.parse(stored).orElse(WaitTally.NONE);
        return old.last() != term.token()
                || unchangedNanos - (old.hash().equals(hash) ? old.stood().toNanos() : 0)
                        >= term.lease().nanos();
    }

    /** Removes the record, because the wait is over. */
    List<ReservationAction> end() {
        return stored.isEmpty() ? List.of() : List.of(write(""));
    }

    private WriteTally write(String next) {
        WriteTally write = new WriteTally(stored, next);
        stored = next;
        return write;
    }

    /** The time from which the wait for the latest text counts. */
    long since() {
        return measuredAt - unchangedNanos;
    }

    /** Whether the first read has been answered, or has failed. */
    boolean hasAnswer() {
        return hasAnswer;
    }

    /** The previous token of the hold, without the terms that have only waited. */
    OptionalLong previousToken() {
        return previous == 0 ? OptionalLong.empty() : OptionalLong.of(previous);
    }

    /** True only as long as this term has not started. */
    Memory memory() {
        return new Memory(mayHaveReverted ? tally(UNMATCHABLE_HASH, 0) : tally(hash, unchangedNanos), measuredAt);
    }

    private WaitTally tally(String ofText, long nanos) {
        return new WaitTally(ofText, Duration.ofNanos(nanos), firstToken, term.token(), previous);
    }
}
