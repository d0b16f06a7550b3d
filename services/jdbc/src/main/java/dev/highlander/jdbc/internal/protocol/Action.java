package dev.highlander.jdbc.internal.protocol;

import dev.highlander.lock.Loss;
import dev.highlander.spi.Moment;
import java.util.Map;

/** An order of {@link TableProtocol} to its runner. */
public sealed interface Action {
    /** Sends a request; {@link Event.Replied} brings its number back. Opens a connection if there is none. */
    record Send(long number, Request request) implements Action {}

    /** Closes the connection, since no reply came within so many nanoseconds. */
    record Disconnect(long limit) implements Action {}

    /** The child may start while the trust of {@code run} lasts. */
    record Grant(long claim, long hold, String run, long token) implements Action {}

    /** All holds of {@code run} are trusted for a lease that begins at {@code from}. */
    record Trust(String run, Moment from) implements Action {}

    record Lose(long hold, Loss why) implements Action {}

    /**
     * Nothing is taken before {@code until}, because the tables may have forgotten who runs.
     *
     * @param rowsAreLost whether this node has seen that, although the server is the same
     */
    record Wait(long until, Server server, boolean rowsAreLost) implements Action {}

    /** The first heartbeat of a run reached another server than the one that was looked at. */
    record Stray() implements Action {}

    /** Answers somebody here. {@link Reply.None} if the database can't be asked at the moment. */
    record Answer(long question, Reply reply) implements Action {}

    /** Tells those who listen a text that has arrived. */
    record Told(String text) implements Action {}

    /** Tells all notes to those who listen, before anything that follows. */
    record Recalled(Map<String, String> texts) implements Action {}
}
