package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spi.Sent;
import org.jspecify.annotations.Nullable;

/** An event for {@link PostgresProtocol}. */
public sealed interface Event {
    /**
     * A claimant wants a lock.
     *
     * @param diesWithProcess whether its child certainly ends with the announced process
     * @param takesBack whether its child goes on when the session ends
     */
    record Claim(long claim, LockId lock, boolean diesWithProcess, boolean takesBack) implements Event {
        public Claim(long claim, LockId lock, boolean diesWithProcess) {
            this(claim, lock, diesWithProcess, false);
        }
    }

    record Withdraw(long claim) implements Event {}

    /** The child is down, or was never started. {@code isUnused} is true only in the second case. */
    record Release(long hold, boolean isUnused) implements Event {
        public Release(long hold) {
            this(hold, false);
        }
    }

    /** All claims are withdrawn. The session stays until its last hold is given back. */
    record Close() implements Event {}

    /** A session has passed its admission. {@code ceiling} is the longest lease of its ledger, or null without a ledger. */
    record Connected(int backend, @Nullable Lease ceiling) implements Event {}

    /** A session has ended or was refused, and its socket is closed. Holds outlast only {@link Loss#DISCONNECTED}. */
    record Disconnected(Loss why) implements Event {}

    /** An admission has found a node with this other lease, and so is refused. */
    record OtherLease(long millis) implements Event {}

    /** The stop of an interrupted hold is due. The runner reports this before any reply that arrives later. */
    record Overdue(long hold) implements Event {}

    /** A notification has arrived from the backend {@code sender}. */
    record Heard(int sender, String payload) implements Event {}

    /** A reply has arrived. The clock was read for {@code sent} before any part of the request was sent. */
    record Replied(Request request, Reply reply, Sent sent) implements Event {}

    /** A run may be dead, so its keys may become free at any moment. */
    record HungUp(ProcessInstanceId process) implements Event {}

    /** A run is certainly dead. */
    record CertifiedDead(ProcessInstanceId process) implements Event {}

    /** The session can execute a request. Requests wait for this event, so that one statement can serve many claims. */
    record Ready() implements Event {}
}
