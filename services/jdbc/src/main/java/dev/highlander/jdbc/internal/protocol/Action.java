package dev.highlander.jdbc.internal.protocol;

import dev.highlander.lock.Loss;
import dev.highlander.spi.Moment;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** An order of {@link TableProtocol} to its runner. */
public sealed interface Action {
    /** Sends a request, and opens a connection if there is none. The matching {@link Event.Replied} has the same number. */
    record Send(long number, Request request) implements Action {}

    /** Closes the connection, because no reply came within {@code limit} nanoseconds. */
    record Disconnect(long limit) implements Action {}

    /**
     * The child may start while the trust of {@code life} lasts.
     *
     * @param previous the token of the term before, if certain
     * @param ended the token of a term whose child has certainly stopped, even if it had reserved the key; zero if none is known
     */
    record Grant(long claim, long hold, String life, long token, OptionalLong previous, long ended) implements Action {}

    /** All holds of {@code life} that are not lost are trusted for a lease that begins at {@code from}. */
    record Trust(String life, Moment from) implements Action {}

    record Lose(long hold, Loss why) implements Action {}

    /**
     * No key is taken before {@code until}, because the tables may have lost the row of a holder.
     *
     * @param rowsAreLost whether this node has seen its own rows vanish, although the server is the same
     */
    record Wait(long until, Server server, boolean rowsAreLost) implements Action {}

    /** The key called {@code name} is not taken before {@code until}, because its row or that of its holder has vanished. */
    record Doubt(String name, long until) implements Action {}

    /** The first heartbeat of a life reached another server than the {@link Request.ReadServer} before it. */
    record Stray() implements Action {}

    /** Replaces the announced processes whose deaths this node wants to hear of. */
    record Watch(Set<String> processes) implements Action {}

    /** Tells the nodes that watch this one to read their keys now. */
    record Nudge() implements Action {}

    /** This node has waited out a silent life that held one of its keys. A certificate of death might have saved that time. */
    record WaitedOut() implements Action {}

    /** Answers a question of this node. The reply is {@link Reply.None} if the database is unavailable at the moment. */
    record Answer(long question, Reply reply) implements Action {}

    /** Passes a text that has arrived to the listeners. */
    record Told(String text) implements Action {}

    /** Passes all notes to the listeners, before any later action. */
    record Recalled(Map<String, String> texts) implements Action {}
}
