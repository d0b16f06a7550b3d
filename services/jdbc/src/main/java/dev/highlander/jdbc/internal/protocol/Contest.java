package dev.highlander.jdbc.internal.protocol;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Everyone on this node who wants a key, the next one first, and the hold of one of them. */
final class Contest {
    final String key;
    final String name;
    final Deque<Long> claims = new ArrayDeque<>(1);

    @Nullable
    Tenure held;
    /** Until then the key is left to other nodes, since this one has just released it. */
    long leftUntil;

    /** A key of this node, from the reply to its take to its release. */
    record Tenure(long id, long claim, Contest contest, Run run, long token) {}

    Contest(String key, String name) {
        this.key = key;
        this.name = name;
    }

    boolean isOpen() {
        return held == null && !claims.isEmpty();
    }

    boolean isIdle() {
        return held == null && claims.isEmpty();
    }
}
