package dev.highlander.store.internal.protocol;

import dev.highlander.spi.Moment;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The claims of this node for one key, in the order in which they get it, and the present hold. */
final class Contest {
    final String name;
    final String key;
    /** Whether an elector of another library uses this record too. */
    final boolean isShared;

    final Deque<Long> claims = new ArrayDeque<>(1);

    @Nullable
    Tenure held;

    /** The token of the first take since the last grant; zero if there was none. No smaller token is granted. */
    long firstTaken;

    long lastGranted;
    /** The token of the last hold that was released before it had started a child. */
    long notStarted;

    long leftUntil;
    boolean wasUnsealed;

    /** A key of this node, from its grant to its release. */
    static final class Tenure {
        final long id;
        final long claim;
        final Life life;
        final long token;
        Moment from;
        boolean isLost;

        Tenure(long id, long claim, Life life, long token, Moment from) {
            this.id = id;
            this.claim = claim;
            this.life = life;
            this.token = token;
            this.from = from;
        }
    }

    Contest(String name, String key, boolean isShared) {
        this.name = name;
        this.key = key;
        this.isShared = isShared;
    }
}
