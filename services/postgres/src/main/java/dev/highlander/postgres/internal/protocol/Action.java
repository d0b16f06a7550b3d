package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Loss;
import dev.highlander.spi.Sent;
import java.util.Set;

/** An order of {@link PostgresProtocol} to its runner. Claims and holds have numbers. */
public sealed interface Action {
    /** Executes a request. Only {@link Event.Ready} causes this action, and {@link Event.Replied} brings the reply. */
    record Send(Request request) implements Action {}

    /** Tells a claimant that it has the key. The child may not start yet. Trust counts from {@code sent}. */
    record Grant(long claim, long hold, LockId lock, long startNotBefore, Sent sent) implements Action {}

    /** Tells a claimant that its child may start. */
    record Start(long hold, long token) implements Action {}

    /** The claimant must stop any child now, within the stop budget of the lease, and then release the hold. */
    record Lose(long hold, Loss why) implements Action {}

    /** A hold has lost its session. It keeps its deadline, and no check extends it until {@link Confirm}. */
    record Interrupt(long hold) implements Action {}

    /** An interrupted hold belongs to this session from now on. */
    record Confirm(long hold) implements Action {}

    /** Extends the trust in all holds of this session, by a check that was sent at {@code sent}. */
    record Trust(Sent sent) implements Action {}

    /** Sends a text to all nodes, before the request that follows. */
    record Say(String text) implements Action {}

    /** Closes the socket, because the session is not reliable any more. */
    record Distrust(Problem why) implements Action {}

    /** Replaces the set of watched processes: those that last ran the keys that this node wants. */
    record Watch(Set<Announcement> runners) implements Action {}
}
