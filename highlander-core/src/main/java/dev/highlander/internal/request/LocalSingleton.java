package dev.highlander.internal.request;

import dev.highlander.State;
import dev.highlander.internal.reservation.ReservationReport;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.lock.Key;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A singleton of this node, as moves, drains and pauses see it.
 *
 * <p>These features can read the singleton's state and make it leave its key to other nodes. No method can make it start a child
 * or keep a key, so a wrong hint never causes a second copy. All methods return at once.
 */
public interface LocalSingleton {
    /** Returns those of {@code all} that claim {@code key}, or a key that looks like it. */
    static List<LocalSingleton> withKey(List<LocalSingleton> all, Key key) {
        Key normal = key.normal();
        return all.stream().filter(each -> each.key().normal().equals(normal)).toList();
    }

    Key key();

    State state();

    /** The relation of this node to the key; null once the singleton is closed. */
    MoveMessage.@Nullable Share share();

    /** A sentence that says why this standby does not claim its key now; empty if it does. */
    Optional<String> hindrance();

    /** The most urgent trouble of the child. */
    Optional<Trouble> trouble();

    /** Empty unless the whole work runs, as far as this node can tell. */
    Optional<WorkReport.Sign> signOfWork();

    /** Empty if no reservation matters to this singleton now. */
    Optional<ReservationReport> reservationReport();

    Optional<UnreservedWarning> exposure();

    /** Whether this singleton ignores requests that the lock service has not stored. */
    boolean obeysOnlyStored();

    /** The shared key whose holder alone claims this one, so that it never has a standby. */
    Optional<Key> followedKey();

    /**
     * A person is moving the key. If it arrives here, the balance must not move it back. If this node {@code isTarget}, failed runs
     * must not move it either.
     */
    void movesByHand(boolean isTarget);

    /** Stops the child, and leaves the key to the target of a move for {@code nanos}. Zero ends the wait. */
    void makeWay(long nanos, String target);

    /** Drops a move or step-down that still waits for runs, unless it was asked for after {@code askedBy}. */
    void cancelHandover(Instant askedBy);

    /** Whether there is a move or step-down that {@link #cancelHandover} would cancel. */
    boolean hasWaitingHandover();

    /** The jobs whose open runs hold up a request to leave the key. */
    List<String> awaitedJobs();

    void hear(MoveMessage.Had message);

    /** Stops the child, and leaves the key to any other node for {@code nanos}. Like a move, this may first wait for runs. */
    void leave(long nanos);

    /** Ends a drain's wait for runs. Has no effect unless this node is drained. */
    void hurry();

    /** Checks again whether the singleton may run here, because a standstill has begun or ended. */
    void standstillsChanged();

    /** Runs {@code logging} on the thread of listeners, in order with the singleton's own log lines. */
    void report(Runnable logging);
}
