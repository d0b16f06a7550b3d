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
 * Lets a run go on through an outage of the lock service, without a second copy on another node. Otherwise the run would be stopped
 * 6 s after the last confirmed check, and halt the JVM if it ignored its interrupt. A run that is cut off can't learn that its reservation
 * was lost, ended by an operator, or ignored by an unmarked node that has just joined, so a second copy can run in these three cases.
 *
 * <p>Before a run, the term stores a reservation: a record that makes each successor wait. Only after that write is confirmed does the
 * term <em>rely</em> on it, which means that it adds the reserved time to the deadline of its hold. This machine decides when one term
 * reserves, renews and frees its key, by rules 1 to 4, 7 to 9 and G1 to G4 of {@code proof/spec/reservation.md}. {@link ReservationWait} is the
 * successor's side.
 *
 * <p>For example, take a lease of 10 s and a reservation of 180 s. The last confirmed check of the lock was sent at 0 s, and the node is
 * then cut off. Its run goes on, and must have ended by 190 s, so its stop begins at 186 s. A successor settles for 12.5 s and then waits
 * for 225 s, so it starts only at about 237.5 s. If the node reconnects at 60 s, it has lost its lock, but it renews the
 * reservation every 2 s until the run has ended. Each renewal moves its own deadline, and begins the successor's wait anew.
 *
 * <p>A child with an outage grace reserves its whole term in the same way. But it is stopped when the lock is lost, and the reservation only
 * gives it time for that stop.
 *
 * <p>These invariants hold:
 *
 * <ul>
 *   <li>The term never relies on more than it has stored. A longer reservation counts only once it is confirmed, and the term gives up
 *       the longer deadline before it writes "free".
 *   <li>A reservation counts from the moment when it was sent, and only if the answer arrives before the stop has begun.
 *   <li>The term reserves only after a look has shown that all connected nodes obey reservations. It stops relying if it sees a node that
 *       does not, a later term's record, or its own record freed by somebody else. The run then goes on if the term still has its
 *       lock, and is stopped otherwise.
 *   <li>Once a stop has begun, the deadline never rises. If it falls, it still leaves the usual time for that stop.
 *   <li>Each write is a compare-and-set with a text that was never written before, so a delayed write can't undo a later one.
 * </ul>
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
    private static final long MAX_RENEWAL_NANOS = 2_000_000_000L;

    /**
     * The term that waits or reserves. Its values go into each {@link Reservation} that it makes.
     *
     * @param writer an id that no other instance of this class or of {@link ReservationWait} has
     */
    record Reserving(Key key, long token, String node, String within, String writer, String fingerprint, Lease lease) {}

    /**
     * The formula for the hold's deadline (rule 2). Each confirmed check extends the lock without telling this machine, so other threads
     * apply this formula to the lock's present deadline.
     *
     * @param extra the time that is added to the deadline of the lock
     * @param fixed the deadline that holds instead once the lock is lost; {@link #NEVER} before that
     */
    record Deadline(long extra, long fixed) {
        static final Deadline OF_LOCK = new Deadline(0, NEVER);

        /** {@code ofLock} and the result are times of the monotonic clock. {@code fixed} includes its leaps, so {@code leap} is subtracted. */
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
    /** The longest reservation that an open run asks for, in nanoseconds; zero if none does. */
    private long wantedNanos;

    private boolean hasRuns;
    private boolean isForStop;

    /** Whether a look or a write has failed, or a look has found an unmarked node. The run then begins without its reservation. */
    private boolean isRefused;

    private boolean shutsDown;
    private boolean isEnding;

    /** The deadline once the child has to stop or has ended. It never rises again. */
    private long finalDeadline = NEVER;

    // The lock. Once it is lost, it is lost for the rest of the term.
    private long lockEnd;
    private @Nullable Loss loss;
    private long connectedAt = AT_ONCE;

    /** The last contact before an outage that would have stopped an unreserved run. It is reset once the reconnect is reported. */
    private long outageSince = NEVER;

    /** The length of the reservation on which the term relies; zero if it relies on none. */
    private long reliedOnNanos;

    /** When the latest confirmed reservation was sent. */
    private long renewedAt = AT_ONCE;

    // The record.
    private String storedText;
    private long version;

    /** True from the sending of a reservation until a "free" is confirmed, or another term has ended the reservation. */
    private boolean mayBeReserved;

    private boolean mustRenew;

    /** Whether {@link #storedText} may be outdated, because no request has succeeded since a reconnect or a failure. */
    private boolean isInDoubt;

    /** Whether {@link #storedText} is a reservation that this term had already freed, because a failover has lost the "free". */
    private boolean isRevived;

    private boolean isRequestInFlight;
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

    /** {@code storedText} is the text with which the {@link ReservationWait} has ended. */
    ReservationMachine(Reserving term, String storedText) {
        this.term = term;
        this.storedText = storedText;
        this.renewalNanos = Math.min(MAX_RENEWAL_NANOS, term.lease.heartbeat());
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
        if (reliedOnNanos > 0 && why != Loss.EXPIRED && why != Loss.DISCONNECTED) {
            lockEnd = Math.min(lockEnd, now); // after such a loss, a successor may skip its settle
        }
        if (reliedOnNanos == 0 || isTooLate(deadBy())) {
            stop(why);
        } else if (stopsAtLoss()) {
            actions.add(new ReservationAction.Lose(why));
        }
    }

    /** Reserves the rest of the term, so that the child has {@code nanos} more for its stop if the lock is lost. */
    void reserveForStop(long nanos) {
        isForStop = true;
        onRunsChanged(true, nanos);
    }

    /** Rule G2: a term never regains its lock, so endless work must not go on without it. */
    boolean stopsAtLoss() {
        return isForStop;
    }

    /** Rule G3: a child that never stops must not keep its key for ever. */
    boolean gainsTimeByRenewals() {
        return !isForStop;
    }

    /** Says whether any run is open, and the longest reservation that one of them wants, which may be zero. */
    void onRunsChanged(boolean areOpen, long nanos) {
        if (nanos > wantedNanos) {
            isRefused = false;
            lookAt = AT_ONCE;
        }
        hasRuns = areOpen;
        wantedNanos = nanos;
    }

    /** After a failover, the new server may have an older record, and other nodes may be connected to it. So read and look again. */
    void reconnected() {
        connectedAt = now;
        isInDoubt = true;
        mustRenew = true;
        allObey = false;
        lookAt = AT_ONCE;
        retryAt = AT_ONCE;
    }

    /** Gives up the reservation if the term has its lock, so that a kill during the grace does not block the key for minutes. */
    void shutsDown() {
        shutsDown = true;
    }

    /** Stops relying on the reservation, because another node may start despite it (rules 3 and 8). A run without the lock must stop. */
    void distrust() {
        if (hasLock()) {
            reliedOnNanos = 0;
        } else {
            stop(Loss.REVOKED);
        }
    }

    /** The child has ended, and no other will start in this term. */
    void ended() {
        finalDeadline = Math.min(deadBy(), now);
        reliedOnNanos = 0;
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
        storedText = record.text();
        isRevived = false;
        if (record.isFree()) {
            mayBeReserved = false;
        } else if (!isStopped()) { // rule 1: after the stop has begun, a successor may have read "free" already
            rely(record.length().toNanos(), askedAt);
        }
    }

    /** A successor may see the text right after its sending, so the reservation counts from then and not from the answer. */
    void rely(long nanos, long sentAt) {
        reliedOnNanos = nanos;
        renewedAt = sentAt;
    }

    @Override
    public void found(String text) {
        if (text.equals(storedText) && writing != null) {
            failed(REFUSED);
            return;
        }
        answered(null);
        if (text.equals(storedText)) {
            return;
        }
        storedText = text;
        mustRenew = true;
        Reservation record = Reservation.stored(term.key, text);
        isRevived = reliedOnNanos == 0 && !mayBeReserved && !record.isFree() && isOwn(record);
        if (record.token() == term.token) {
            version = Math.max(version, record.version());
        }
        if (!isOwn(record) && isEndedBy(record)) {
            mayBeReserved = false;
            distrust();
        } else if (reliedOnNanos > 0 && (record.token() != term.token || record.isFree())) {
            actions.add(new ReservationAction.DoubtStore());
        }
    }

    /** Compares the writer's id instead of the node's name, because two processes may have the same name. */
    boolean isOwn(Reservation record) {
        return record.write().startsWith(term.writer + ".");
    }

    /**
     * Whether another writer has freed this term's reservation, or a later term has written the record. Any other foreign text ends nothing:
     * it is from an earlier term, or a successor has restored this term's reservation after a loss.
     */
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
        isRequestInFlight = false;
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
            allObey = false; // rule 7: the next reservation needs a recent look
            unmarked = wantedNanos > 0 ? unmarked : List.of(); // the status names them while the run lasts
        } else if (now >= nextLook()) {
            isLooking = true;
            // All keys of a node look at the same moments, so that they share their requests.
            lookAt = latestMomentToLook() + renewalNanos;
            actions.add(new ReservationAction.ListUnmarkedNodes());
        }
        if (now >= nextRequest()) {
            request(wallMillis);
        }
        List<ReservationAction> due = List.copyOf(actions);
        actions.clear();
        return due;
    }

    private long latestMomentToLook() {
        return now - Math.floorMod(now, renewalNanos);
    }

    /**
     * Rule 7: whether an earlier look of this node may answer {@link ReservationAction.ListUnmarkedNodes}. That look must be as recent as
     * the one on which a run would rely now if it had reserved long ago.
     */
    boolean acceptsLook(long sentAt) {
        return hasLock() && sentAt >= latestMomentToLook() && sentAt > connectedAt;
    }

    private void review() {
        if (!unmarked.isEmpty()) {
            yieldToUnmarked();
        } else if (hasLock() && !wants()) {
            reliedOnNanos = 0; // rule 4: give up the longer deadline first, and write "free" afterwards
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
        isRequestInFlight = true;
        askedAt = now;
        isInDoubt = false;
        if (!mustWrite() && (hasLock() || !relies())) {
            actions.add(new ReservationAction.Read());
            return;
        }
        long nanos = nextLength();
        mustRenew = false;
        mayBeReserved |= nanos > 0; // even if this write fails, the server may still carry it out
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
        actions.add(new ReservationAction.Write(storedText, writing));
    }

    /** The length to write. It is never less than the term relies on, so it is zero ("free") only after the term has stopped relying. */
    long nextLength() {
        return mayRaise() ? wantedNanos : reliedOnNanos;
    }

    private boolean mayRaise() {
        return wants() && wantedNanos > reliedOnNanos && allObey;
    }

    /**
     * After the term has freed its key, it frees again only a revived text of its own (rule 9). Even a text with a smaller token may belong to
     * a later term, because tokens can fall after a loss of data.
     */
    private boolean mustWrite() {
        return mayRaise() || (relies() && mustRenew) || (reliedOnNanos == 0 && mayBeReserved) || isRevived;
    }

    private long nextRequest() {
        if (isRequestInFlight) {
            return NEVER;
        }
        if (mustWrite() || (reliedOnNanos == 0 && isInDoubt)) {
            return retryAt;
        }
        return relies() ? askedAt + (hasLock() ? term.lease.nanos() : renewalNanos) : NEVER;
    }

    private long nextLook() {
        return !isLooking && (relies() || wants()) ? lookAt : NEVER;
    }

    /** Leaves the usual time for the stop, because a deadline in the past would halt the JVM. But it never moves the deadline later. */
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
        return new Deadline(reliedOnNanos, hasLock() && !isStopped() ? NEVER : deadBy());
    }

    private long deadBy() {
        long from = reliedOnNanos > 0 && gainsTimeByRenewals() ? Math.max(lockEnd, renewedAt) : lockEnd;
        return isStopped() ? finalDeadline : plus(from, reliedOnNanos);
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
        return wantedNanos > 0 && !shutsDown && !isStopped();
    }

    boolean relies() {
        return reliedOnNanos > 0 && !isStopped();
    }

    /** Whether the term has no lock, but renews its reservation as planned. */
    boolean renewsWithoutLock() {
        return relies() && !hasLock() && failure == null && now < renewedAt + 2 * renewalNanos;
    }

    /** Whether a waiting run may begin: its reservation is confirmed, can't be made, or is not wanted. */
    boolean mayBegin() {
        return reliedOnNanos >= wantedNanos || isRefused || !wants();
    }

    /** Whether no reservation of this term is stored or under way. One that a failover has revived does not count. */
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
