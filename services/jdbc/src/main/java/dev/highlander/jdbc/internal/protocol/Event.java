package dev.highlander.jdbc.internal.protocol;

/** An event for {@link TableProtocol}. */
public sealed interface Event {
    /**
     * A claimant wants a key.
     *
     * @param name the key for people who read the table
     * @param isCovered whether the child dies with the processes that this node announces
     */
    record Claim(long claim, String key, String name, boolean isCovered) implements Event {
        Claim(long claim, String key, String name) {
            this(claim, key, name, false);
        }
    }

    record Withdraw(long claim) implements Event {}

    /** The child has stopped, or was never started. {@code isUnused} is true only in the second case. */
    record Release(long hold, boolean isUnused) implements Event {
        public Release(long hold) {
            this(hold, false);
        }
    }

    /** A caller on this node has a question that is not part of the protocol. */
    record Ask(Request.Question question) implements Event {}

    /** This node has a text for all others. */
    record Say(String text) implements Event {}

    /** A listener wants all notes: now, and in each later life before this node takes a key. */
    record NotesWanted() implements Event {}

    /** All these {@linkplain Action.Watch watched} processes are certainly dead. */
    record Certified(String processes) implements Event {}

    /** A watched process may have released a key. */
    record Nudged() implements Event {}

    /** This node has gained or lost the rights to read and write reservations. It is assumed to have them at first. */
    record Rights(boolean mayObey) implements Event {}

    /** Says whether a run relies on a reservation, so that this node has to reconnect without backing off. */
    record Urgency(boolean isUrgent) implements Event {}

    record Replied(long request, Reply reply) implements Event {}

    /** All claims are withdrawn. The node leaves once its last hold is released. */
    record Close() implements Event {}

    /** Time has passed. */
    record Wake() implements Event {}
}
