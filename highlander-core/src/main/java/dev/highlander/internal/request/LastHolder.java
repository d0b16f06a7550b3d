package dev.highlander.internal.request;

import static dev.highlander.time.Time.plus;

import dev.highlander.internal.request.MoveMessage.Had;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.lock.Key;
import java.util.Optional;

/**
 * Decides whether the shared key of a {@code SameMachineGroup} returns to the node that has lost it, because the jobs' files are
 * there. There are no threads, no I/O and no clock. Call {@link #step} after each event, and often while this node
 * {@link #wantsBack}.
 *
 * <ul>
 *   <li>A node that has lost the lock keeps asking for it, until it has it again, is asked to leave, or hears of a later term.
 *   <li>Another node that gets the key settles and waits for reservations as usual. It gives way only when it could start, and only if
 *       the last holder has just asked. So a holder that stays away delays nothing.
 * </ul>
 *
 * <p>Giving way is a deferral, so a wrong message can delay a start, but never bring one forward.
 */
public final class LastHolder {
    static final long REPEAT_NANOS = 2_000_000_000L;
    /** How long a message counts, and how long a node then leaves the key to its sender. */
    public static final long TURN_NANOS = 5_000_000_000L;
    /** Ends the asking if the new holder never answers. That takes longer than a successor's wait for a default reservation. */
    static final int MAX_REPEATS = 300;

    private final Key key;
    private final long settleNanos;

    // The latest term of this node.
    private long token;
    private Share share = Share.LEAVES;
    private int repeats;
    private long repeatAt = Long.MIN_VALUE;
    private boolean owesAnswer;

    // The latest term of another node that wants the key back.
    private long askerToken;
    private long askedUntil = Long.MIN_VALUE;
    private long patientUntil = Long.MAX_VALUE;

    public LastHolder(Key key, long settleNanos) {
        this.key = key;
        this.settleNanos = settleNanos;
    }

    /** The jobs run here. After an outage, a reserved run may go on without its lock. */
    public void runs(long term, boolean hasLock) {
        token = term;
        repeats = 0;
        become(hasLock ? Share.HAS : Share.WAITS);
    }

    /** The jobs do not run here. Unless this node {@link #leaves}, it has lost the key. */
    public void standsBy() {
        if (share == Share.HAS) {
            become(Share.WAITS);
        }
    }

    public void leaves() {
        become(Share.LEAVES);
    }

    private void become(Share next) {
        if (next != share) {
            owesAnswer |= wantsBack(); // or the others would give way once more
            share = next;
        }
    }

    public boolean wantsBack() {
        return share == Share.WAITS;
    }

    public void hear(Had other, long now) {
        if (other.token() == token) {
            return; // this node's own message
        }
        boolean asks = other.share() == Share.WAITS;
        if (wantsBack() && (other.token() > token || other.share() == Share.HAS)) {
            leaves();
        }
        if (asks && (other.token() < token || share == Share.HAS)) {
            owesAnswer = true;
        } else if (other.token() >= askerToken || now >= askedUntil) {
            patientUntil = other.token() == askerToken ? patientUntil : Long.MAX_VALUE;
            askerToken = other.token();
            askedUntil = asks ? plus(now, TURN_NANOS) : Long.MIN_VALUE;
        }
    }

    /**
     * Call this when the jobs could start here. The last holder may still have a first wait of its own. If it has not taken the
     * key a settle later, it probably can't, and this node starts.
     */
    public boolean givesWay(long now) {
        if (now >= askedUntil) {
            return false;
        }
        patientUntil = Math.min(patientUntil, plus(now, settleNanos));
        return now < patientUntil;
    }

    /** Returns the message that is due. */
    public Optional<Had> step(boolean isConnected, long now) {
        if (!isConnected) {
            repeatAt = Long.MIN_VALUE;
            return Optional.empty();
        }
        if (wantsBack() ? now < repeatAt : !owesAnswer) {
            return Optional.empty();
        }
        if (wantsBack() && ++repeats > MAX_REPEATS) {
            leaves();
        }
        owesAnswer = false;
        repeatAt = plus(now, REPEAT_NANOS);
        return Optional.of(new Had(key, token, share));
    }
}
