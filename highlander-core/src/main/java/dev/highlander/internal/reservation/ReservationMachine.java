package dev.highlander.internal.reservation;

import static dev.highlander.time.Time.plus;

import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one term reserves, renews and frees its key, and how long its hold lasts: rules 1 to 4 and 7 to 9.
 *
 * <pre>
 *   unreserved &lt;-&gt; reserved -&gt; reserved, without the lock
 *        |                          |
 *        +------&gt; stopped &lt;---------+         The key is freed once the child has ended.
 * </pre>
 *
 * <p>Call {@link #advance} before each event, and {@link #step} after it and at {@link #wakeAt}. Publish the {@link #deadline} before
 * carrying out the actions. All times include the leaps of the clock, so a suspend counts against the reservation.
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
class ReservationMachine implements ReservationAction.Answers {
    static final String REFUSED = "The lock service has refused to replace the record, although nobody has changed it.";

    private static final long NEVER = Long.MAX_VALUE;
    private static final long AT_ONCE = Long.MIN_VALUE;
    private static final long LONGEST_RENEWAL_NANOS = 2_000_000_000L;

    /** The term that waits or reserves. {@code writer} is unique to one machine. */
    record Reserving(Key key, long token, String node, String within, String writer, String fingerprint, Lease lease) {}

    /**
     * Rule 2. The deadline of the lock rises without an event, so other threads compute the hold's deadline from this value.
     *
     * @param extra the time that is added to the deadline of the lock
     * @param fixed the deadline that holds instead once the lock is lost; {@link #NEVER} before that
     */
    record Deadline(long extra, long fixed) {
        static final Deadline OF_LOCK = new Deadline(0, NEVER);

        /** The argument {@code ofLock} and the result leave out the {@code leap} of the clock. */
        long of(long ofLock, long leap) {
            return fixed == NEVER ? plus(ofLock, extra) : plus(fixed, -leap);
        }
    }

    private final Reserving term;
    private final long renewalNanos;
    private final long stopNanos;
    private final List<ReservationAction> actions = new ArrayList<>();
    private long now;

    // The child.
    private long wanted;
    private boolean hasRuns;
    private boolean isRefused;
    private boolean shutsDown;
    private boolean isEnding;

    /** The deadline once the child has to stop or has ended. It never rises again. */
    private long finalDeadline = NEVER;

    // The lock. Once it is lost, it is lost for the rest of the term.
    private long lockEnd;
    private @Nullable Loss loss;
    private long connectedAt = AT_ONCE;

    /** The last contact before an outage that only the reservation has outlasted, until the reconnect is reported. */
    private long outageSince = NEVER;

    /** The length of the reservation on which the term relies; zero if it relies on none. */
    private long granted;

    private long renewedAt = AT_ONCE;

    // The record.
    private String stored;
    private long version;
    private boolean mayBeReserved;
    private boolean mustRenew;

    /** Whether {@link #stored} may be outdated, because no request has succeeded since a reconnect or a failure. */
    private boolean isInDoubt;

    /** Whether {@link #stored} is a reservation that this term had already freed. */
    private boolean isRevived;

    private boolean isAsking;
    private @Nullable Reservation writing;
    private long askedAt = AT_ONCE;
    private long retryAt = AT_ONCE;
    private @Nullable String failure;

    // The other nodes.
    private boolean isLooking;
    private long lookAt = AT_ONCE;
    private boolean allObey;
    private List<String> unmarked = List.of();
    private @Nullable String lookFailure;

    /** {@code stored} is the text with which the {@link ReservationWait} has ended. */
    ReservationMachine(Reserving term, String stored) {
        this.term = term;
        this.stored = stored;
        this.renewalNanos = Math.min(LONGEST_RENEWAL_NANOS, term.lease.heartbeat());
        this.stopNanos = term.lease.stopBudget() + term.lease.margin();
    }

    // Events.

    /** Sets the time, and the deadline that the lock service gives the hold. */
    void advance(long time, long deadlineOfLock) {
        now = time;
        if (hasLock()) {
            lockEnd = deadlineOfLock;
            if (isTooLate(lockEnd)) {
                lockLost(Loss.EXPIRED);
            }
        } else if (isTooLate(deadBy())) {
            stop(Loss.EXPIRED);
        } else if (isTooLate(plus(lastContact(), term.lease.nanos()))) {
            outageSince = Math.min(outageSince, lastContact());
        }
    }

    void lockLost(Loss why) {
        if (!hasLock()) {
            return;
        }
        loss = why;
        mustRenew = true;
        lookAt = AT_ONCE;
        outageSince = plus(lockEnd, -term.lease.nanos());
        if (granted > 0 && why != Loss.EXPIRED && why != Loss.DISCONNECTED) {
            lockEnd = Math.min(lockEnd, now); // the successor may not have had to settle
        }
        if (granted == 0 || isTooLate(deadBy())) {
            stop(why);
        }
    }

    /** Says whether any run is open, and the longest reservation that one of them wants, which may be zero. */
    void runs(boolean areOpen, long nanos) {
        if (nanos > wanted) {
            isRefused = false;
            lookAt = AT_ONCE;
        }
        hasRuns = areOpen;
        wanted = nanos;
    }

    /** The server may be another one now, with an older record and other nodes. */
    void reconnected() {
        connectedAt = now;
        isInDoubt = true;
        mustRenew = true;
        allObey = false;
        lookAt = AT_ONCE;
        retryAt = AT_ONCE;
    }

    /** A process that is killed during its grace must not leave a reservation, or each deployment could cost minutes. */
    void shutsDown() {
        shutsDown = true;
    }

    /** Rules 3 and 8: another node may start in spite of the reservation, so only the lock still protects the run. */
    void distrust() {
        if (hasLock()) {
            granted = 0;
        } else {
            stop(Loss.REVOKED);
        }
    }

    /** The child has ended, and no other will start in this term. */
    void ended() {
        finalDeadline = Math.min(deadBy(), now);
        granted = 0;
        retryAt = AT_ONCE;
    }

    void looked(List<String> unmarkedNodes) {
        isLooking = false;
        lookFailure = null;
        unmarked = unmarkedNodes;
        allObey = unmarked.isEmpty();
        isRefused |= !allObey;
    }

    void lookFailed(String why) {
        isLooking = false;
        lookFailure = why;
        allObey = false;
        isRefused = true;
    }

    @Override
    public void written() {
        Reservation record = Objects.requireNonNull(writing);
        answered(null);
        stored = record.text();
        isRevived = false;
        if (record.isFree()) {
            mayBeReserved = false;
        } else if (!isStopped()) { // rule 1: a successor may have read the record before a late write
            rely(record.length().toNanos(), askedAt);
        }
    }

    /** A successor may see the text right after its sending, so the reservation counts from then and not from the answer. */
    void rely(long nanos, long sentAt) {
        granted = nanos;
        renewedAt = sentAt;
    }

    @Override
    public void found(String text) {
        if (text.equals(stored) && writing != null) {
            failed(REFUSED);
            return;
        }
        answered(null);
        if (text.equals(stored)) {
            return;
        }
        stored = text;
        mustRenew = true;
        Reservation record = Reservation.stored(term.key, text);
        isRevived = granted == 0 && !mayBeReserved && !record.isFree() && isOwn(record);
        if (record.token() == term.token) {
            version = Math.max(version, record.version());
        }
        if (!isOwn(record) && isEndedBy(record)) {
            mayBeReserved = false;
            distrust();
        } else if (granted > 0 && (record.token() != term.token || record.isFree())) {
            actions.add(new ReservationAction.DoubtStore());
        }
    }

    /** The node's name would not do, because two processes may have the same. */
    boolean isOwn(Reservation record) {
        return record.write().startsWith(term.writer + ".");
    }

    /** Any other foreign text is outdated, or is this term's reservation as a successor has put it back. */
    boolean isEndedBy(Reservation foreign) {
        return foreign.token() > term.token || (foreign.token() == term.token && foreign.isFree());
    }

    @Override
    public void failed(String why) {
        answered(why);
        isInDoubt = true;
        mustRenew = true;
        isRefused = true;
        retryAt = now + renewalNanos / 4;
    }

    private void answered(@Nullable String problem) {
        isAsking = false;
        writing = null;
        failure = problem;
    }

    // Decisions.

    /** Returns all actions that are due. {@code wallMillis} only goes into the record. */
    List<ReservationAction> step(long wallMillis) {
        if (relies()) {
            review();
        }
        if (!relies() && !wants()) {
            allObey = false; // rule 7: the next reservation needs a look of its own
            unmarked = wanted > 0 ? unmarked : List.of(); // the status names them while the run lasts
        } else if (now >= nextLook()) {
            isLooking = true;
            // All keys of a node look at the same moments, so that they share their requests.
            lookAt = now - Math.floorMod(now, renewalNanos) + renewalNanos;
            actions.add(new ReservationAction.Look());
        }
        if (now >= nextRequest()) {
            request(wallMillis);
        }
        List<ReservationAction> due = List.copyOf(actions);
        actions.clear();
        return due;
    }

    private void review() {
        if (!unmarked.isEmpty()) {
            yieldToUnmarked();
        } else if (hasLock() && !wants()) {
            granted = 0; // rule 4; the lock still leaves the time for a stop
        } else if (!hasLock() && !hasRuns && !isEnding) {
            isEnding = true;
            actions.add(new ReservationAction.EndTerm());
        }
        if (connectedAt > outageSince) {
            outageSince = NEVER;
            actions.add(new ReservationAction.Outlasted(now - connectedAt));
        }
    }

    void yieldToUnmarked() {
        distrust();
    }

    private void request(long wallMillis) {
        isAsking = true;
        askedAt = now;
        isInDoubt = false;
        if (!mustWrite() && (hasLock() || !relies())) {
            actions.add(new ReservationAction.Read());
            return;
        }
        long nanos = nextLength();
        mustRenew = false;
        mayBeReserved |= nanos > 0; // until "free" is confirmed, because a write that fails may still be carried out
        version++;
        writing = new Reservation(
                term.key,
                term.token,
                term.node,
                Duration.ofNanos(nanos),
                term.within,
                hasLock(),
                wallMillis,
                version,
                term.writer + "." + version,
                term.fingerprint);
        actions.add(new ReservationAction.Write(stored, writing));
    }

    /** The record never promises less than the term relies on. So it says "free" only after the longer deadline is given up. */
    long nextLength() {
        return mayRaise() ? wanted : granted;
    }

    private boolean mayRaise() {
        return wants() && wanted > granted && allObey;
    }

    /** Rule 9 frees only the revived text itself. Any other may belong to a later term, if tokens have fallen. */
    private boolean mustWrite() {
        return mayRaise() || (relies() && mustRenew) || (granted == 0 && mayBeReserved) || isRevived;
    }

    private long nextRequest() {
        if (isAsking) {
            return NEVER;
        }
        if (mustWrite() || (granted == 0 && isInDoubt)) {
            return retryAt;
        }
        return relies() ? askedAt + (hasLock() ? term.lease.nanos() : renewalNanos) : NEVER;
    }

    private long nextLook() {
        return !isLooking && (relies() || wants()) ? lookAt : NEVER;
    }

    /** Leaves the usual time for the stop, because a deadline in the past would halt the JVM. */
    void stop(Loss why) {
        if (!isStopped()) {
            finalDeadline = Math.min(deadBy(), Math.max(lockEnd, now + stopNanos));
            actions.add(new ReservationAction.Lose(why));
        }
    }

    // Questions.

    long wakeAt() {
        long next = Math.min(nextLook(), nextRequest());
        return relies() ? Math.min(next, (hasLock() ? lockEnd : deadBy()) - stopNanos) : next;
    }

    Deadline deadline() {
        return new Deadline(granted, hasLock() && !isStopped() ? NEVER : deadBy());
    }

    private long deadBy() {
        return isStopped() ? finalDeadline : granted == 0 ? lockEnd : plus(Math.max(lockEnd, renewedAt), granted);
    }

    /** Whether a stop that has to be over by {@code deadline} must have begun. */
    private boolean isTooLate(long deadline) {
        return now >= plus(deadline, -stopNanos);
    }

    private long lastContact() {
        return Math.max(Math.max(renewedAt, connectedAt), plus(lockEnd, -term.lease.nanos()));
    }

    boolean hasLock() {
        return loss == null;
    }

    private boolean isStopped() {
        return finalDeadline != NEVER;
    }

    private boolean wants() {
        return wanted > 0 && !shutsDown && !isStopped();
    }

    boolean relies() {
        return granted > 0 && !isStopped();
    }

    /** Whether the term has no lock, but renews its reservation as planned. */
    boolean renewsWithoutLock() {
        return relies() && !hasLock() && failure == null && now < renewedAt + 2 * renewalNanos;
    }

    /** Whether the runs have their reservation, or have to begin without it. */
    boolean mayBegin() {
        return granted >= wanted || isRefused || !wants();
    }

    /** Whether the record is known not to hold up a successor in the name of this term. */
    boolean isFreed() {
        return !mayBeReserved;
    }

    ReservationStatus status() {
        if (!unmarked.isEmpty()) {
            return new ReservationStatus(Kind.PREVENTED, String.join(", ", unmarked));
        }
        if (relies()) {
            return new ReservationStatus(hasLock() ? Kind.RESERVED : Kind.WITHOUT_LOCK, "");
        }
        String why = lookFailure != null ? lookFailure : failure;
        return wants() && isRefused && why != null ? new ReservationStatus(Kind.FAILED, why) : ReservationStatus.NONE;
    }
}
