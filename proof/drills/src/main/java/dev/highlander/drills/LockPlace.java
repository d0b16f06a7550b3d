package dev.highlander.drills;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A lock service for a {@link CommandDrill}, and the way of each node to it. Nodes count from 0. */
public interface LockPlace extends AutoCloseable {
    /** The code at the end of a message about the lock service. */
    Pattern PROBLEM = Pattern.compile("^highlander: .*\\[[A-Z_]+]$", Pattern.MULTILINE);

    /** The options of {@code highlander run} that name this place. */
    List<String> options(int node);

    /** The words before the program of a node, such as those that give it a network of its own. */
    default List<String> prefix(int node) {
        return List.of();
    }

    /** Cuts a node off from the server and from all other nodes. */
    default void cutOff(int node) {
        throw new UnsupportedOperationException("There is no network here.");
    }

    /** Undoes {@link #cutOff}. */
    default void connect(int node) {
        throw new UnsupportedOperationException("There is no network here.");
    }

    /** Whether the node that has written {@code messages} runs the command, or would take over. */
    default boolean isReady(String messages) {
        int ready = Math.max(messages.lastIndexOf("standing by"), messages.lastIndexOf(": running "));
        int problem = PROBLEM.matcher(messages)
                .results()
                .mapToInt(MatchResult::start)
                .max()
                .orElse(-1);
        int mended = Math.max(messages.lastIndexOf("can be used again"), messages.lastIndexOf(" is over"));
        return ready > messages.lastIndexOf(": stopping ") && mended >= problem;
    }

    /** Whether a frozen node keeps its key, so that nobody takes over. */
    default boolean waitsForFrozen() {
        return false;
    }

    /** Whether a node that is cut off goes on beside its successor, until it is connected again. */
    default boolean runsOnBothSides() {
        return false;
    }

    @Override
    void close();
}
