package dev.highlander.jdbc.internal.protocol;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The claims of this node for one key, in the order in which they get it, and the present hold. */
final class Contest {
    final String key;
    final String name;
    final Deque<Long> claims = new ArrayDeque<>(1);

    @Nullable
    Tenure held;
    /** This node does not take the key before this time, so that other nodes get a turn after this node has released the key. */
    long leftUntil;
    /** The life that the present life of this node has last seen holding the key. */
    @Nullable
    String lastHolder;
    /** The token of the last term whose end a release or a certificate has proved. */
    long ended;

    /** The highest token that this node has seen, which a deleted row would forget. */
    long highest;

    /** The incarnation on which this node has seen that the key has had a term (rule 16). */
    @Nullable
    String usedOn;

    /** The end of the wait for the holder of a deleted row; zero unless the row was deleted. */
    long deletedUntil;

    /** How many reads in a row have shown the key as free while this node waits by rule 16. */
    int doubts;

    /** A key of this node, from the reply to its take to its release. */
    record Tenure(long id, long claim, Contest contest, Life life, long token, OptionalLong previous) {}

    Contest(String key, String name) {
        this.key = key;
        this.name = name;
    }

    void sawTerm(long token, Server server) {
        highest = Math.max(highest, token);
        usedOn = server.incarnation();
        deletedUntil = 0;
    }

    boolean isOpen() {
        return held == null && !claims.isEmpty();
    }

    boolean isIdle() {
        return held == null && claims.isEmpty();
    }
}
