package dev.highlander.internal.reservation;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a restarted process frees the reservation that its dead predecessor has left on one key: rules 13 and 14 of
 * {@code proof/spec/reservation.md}. Without it, the key would wait four minutes.
 *
 * <p>For example, a process is killed at 0 s and restarted at 5 s. It reads the reservation, and can bind the port that the record
 * names. It waits one lease, and frees exactly that text at 15 s. Whichever node holds the key then starts.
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
class RestartMachine implements ReservationAction.Answers {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long AT_ONCE = Long.MIN_VALUE;

    private final Key key;
    private final String writer;
    private final Lease lease;
    private final List<ReservationAction> actions = new ArrayList<>();

    private long now;
    private long readAt = AT_ONCE;
    private long freeAt = NEVER;
    private long writes;
    private boolean isAsking;
    private boolean hasRead;

    /** The text of the latest answer. */
    private String stored = "";

    /** The reservation of the first read, once its port was found free. */
    private @Nullable Reservation dead;

    /** The latest write, until it is seen to be stored. Even a write that has failed may be carried out. */
    private @Nullable Reservation sent;

    /** {@code writer} is unique to this machine. */
    RestartMachine(Key key, String writer, Lease lease) {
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

    @Override
    public void written() {
        found(Objects.requireNonNull(sent).text());
    }

    @Override
    public void failed(String why) {
        isAsking = false;
        // All keys of a node retry together, in one request.
        readAt = now - Math.floorMod(now, lease.margin()) + lease.margin();
    }

    List<ReservationAction> step() {
        if (now >= wakeAt()) {
            actions.add(mustRead() ? new ReservationAction.Read() : free());
            isAsking = true;
            readAt = NEVER;
            freeAt = NEVER;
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

    long wakeAt() {
        return isAsking ? NEVER : mustRead() ? readAt : freeAt;
    }
}
