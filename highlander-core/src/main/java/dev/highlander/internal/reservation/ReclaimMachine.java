package dev.highlander.internal.reservation;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a restarted process frees the reservation that its dead predecessor has left on one key: rules 13 to 15 of
 * {@code proof/spec/reservation.md}. Without it, the key would wait four minutes.
 *
 * <p>For example, a process is killed at 0 s and restarted at 5 s. It reads the reservation, and can bind the port that the record
 * names. It waits one lease, and frees exactly that text at 15 s. Whichever node holds the key then starts.
 *
 * <p>A database goes on with the statement of a dead client. So the key also waits until each session has been seen idle or gone since the
 * proof. The age of a statement proves nothing, because each step of a batch or a procedure may appear as a new statement.
 *
 * <p>A clone of a running machine can bind the port of a living holder. These invariants keep that false proof harmless, unless the
 * holder is cut off just when the clone starts:
 *
 * <ul>
 *   <li>Only the first successful read can lead to a proof.
 *   <li>The proof covers no later version of the record, because a dead process renews nothing.
 *   <li>Each write follows a read, a bind and a whole lease without a reconnect, in this order.
 * </ul>
 *
 * <p>Call {@link #advance} before each event, and {@link #step} after it and at {@link #wakeAt}. This class is not final, so that tests
 * can drop each rule.
 */
class ReclaimMachine implements ReservationAction.Answers {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long AT_ONCE = Long.MIN_VALUE;
    private static final int MAX_NAMED_SESSIONS = 5;

    private final Key key;
    private final String writer;
    private final Lease lease;
    private final List<ReservationAction> actions = new ArrayList<>();

    private long now;
    private long readAt = AT_ONCE;
    private long freeAt = NEVER;
    private long listAt = AT_ONCE;
    private long writes;
    private boolean isAsking;
    private boolean hasRead;
    private boolean hasReportedKept;

    /** The sessions that were busy in every list since the proof; null before the first list. */
    private @Nullable Map<String, String> suspects;

    /** The text of the latest answer. */
    private String stored = "";

    /** The reservation of the first read, once its port was found free. */
    private @Nullable Reservation dead;

    /** The latest write, until it is seen to be stored. Even a write that has failed may be carried out. */
    private @Nullable Reservation sent;

    /** {@code writer} is unique to this machine. */
    ReclaimMachine(Key key, String writer, Lease lease) {
        this.key = key;
        this.writer = writer;
        this.lease = lease;
    }

    void advance(long time) {
        now = time;
    }

    /** A failover may have revived the reservation. And a holder that was cut off too needs its whole lease to renew. */
    void reconnected() {
        readAt = AT_ONCE;
    }

    @Override
    public void found(String text) {
        stored = text;
        Reservation record = Reservation.stored(key, text);
        if (sent != null && text.equals(sent.text())) {
            sent = null;
            actions.add(new ReservationAction.ReportFreed(record.node()));
        }
        isAsking = record.endsByRestart() && (!hasRead || (dead != null && isCovered(record, dead)));
        hasRead = true;
        if (isAsking) {
            actions.add(new ReservationAction.Probe(record.fingerprint()));
        }
    }

    /** A failover may bring back an earlier version, and a waiter may put the same version back with another text. */
    boolean isCovered(Reservation record, Reservation proven) {
        return record.token() == proven.token()
                && record.version() <= proven.version()
                && record.fingerprint().equals(proven.fingerprint());
    }

    /** {@code isReleased} says whether the fingerprint is of this machine, and its port could be bound. */
    void probed(boolean isReleased) {
        isAsking = false;
        if (isReleased) {
            dead = dead != null ? dead : Reservation.stored(key, stored);
            freeAt = now + waitingNanos();
        }
    }

    /** A living holder without its lock renews several times in this time, which makes the write fail. */
    long waitingNanos() {
        return lease.nanos();
    }

    /** {@code busy} describes each session that may be executing a statement, by its id. */
    void listed(Map<String, String> busy) {
        Map<String, String> remaining = new TreeMap<>(busy);
        if (suspects != null) {
            remaining.keySet().retainAll(suspects.keySet());
        }
        suspects = remaining;
        afterList(remaining.values().stream()
                .limit(MAX_NAMED_SESSIONS)
                .collect(Collectors.joining(
                        ", ",
                        "Not seen idle since this start: ",
                        remaining.size() > MAX_NAMED_SESSIONS ? ", and more." : ".")));
    }

    void listFailed(String why) {
        afterList(why);
    }

    private void afterList(String obstacle) {
        isAsking = false;
        listAt = nextMultipleOf(lease.margin() / 4); // often, to see a living client between two statements
        if (mayStatementRun() && now >= freeAt) {
            readAt = AT_ONCE; // the lists end when a waiter has freed the key
            if (!hasReportedKept) {
                hasReportedKept = true;
                actions.add(new ReservationAction.ReportKept(
                        Objects.requireNonNull(dead).node(), obstacle));
            }
        }
    }

    private boolean mayStatementRun() {
        return suspects == null || !suspects.isEmpty();
    }

    @Override
    public void written() {
        found(Objects.requireNonNull(sent).text());
    }

    @Override
    public void failed(String why) {
        isAsking = false;
        readAt = nextMultipleOf(lease.margin());
    }

    /** All keys of a node ask at the same moments, so that they share a request. */
    private long nextMultipleOf(long nanos) {
        return now - Math.floorMod(now, nanos) + nanos;
    }

    List<ReservationAction> step() {
        if (now >= wakeAt()) {
            isAsking = true;
            if (mustListSessions()) {
                actions.add(new ReservationAction.ListSessions());
            } else {
                actions.add(mustRead() ? new ReservationAction.Read() : free());
                readAt = NEVER;
                freeAt = NEVER;
            }
        }
        List<ReservationAction> due = List.copyOf(actions);
        actions.clear();
        return due;
    }

    /** The new record follows the latest known version, or a waiter that has seen that one would put it back. */
    private ReservationAction free() {
        sent = Objects.requireNonNull(dead).freed(writer + "." + ++writes);
        return new ReservationAction.Write(stored, sent);
    }

    private boolean mustRead() {
        return readAt != NEVER && (!hasRead || dead != null);
    }

    private boolean mustListSessions() {
        return !mustRead() && freeAt != NEVER && mayStatementRun();
    }

    long wakeAt() {
        return isAsking ? NEVER : mustRead() ? readAt : mustListSessions() ? listAt : freeAt;
    }
}
