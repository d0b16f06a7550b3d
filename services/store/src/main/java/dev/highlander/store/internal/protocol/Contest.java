package dev.highlander.store.internal.protocol;

import dev.highlander.lock.Key;
import dev.highlander.spi.Moment;
import dev.highlander.store.spi.Content;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The claims of this node for one key, in the order in which they get it, and the present hold. */
final class Contest {
    final String name;
    final String key;
    /** Whether an elector of another library uses this record too. */
    final boolean isShared;
    /** Whether the key is the same in all namespaces. */
    final boolean isNumeric;

    final Deque<Long> claims = new ArrayDeque<>(1);

    @Nullable
    Tenure held;

    /** The token of the first take since the last grant; zero if there was none. No smaller token is granted. */
    long firstTaken;

    /** The version that the last take tried to replace. While the view shows it, that take may still appear. */
    @Nullable
    String takenVersion;

    long lastGranted;
    /** The last token that was given up before it had started a child. */
    long notStarted;
    /** The token of the last term whose end a release or a certificate has proved. */
    long ended;

    long leftUntil;
    boolean wasUnsealed;

    /** A key of this node, from its grant to its release. */
    static final class Tenure {
        final long id;
        final long claim;
        final Contest contest;
        final long token;
        /** The content of the take. A take-back repeats it. */
        final Content taken;
        /** The name of the life in which a view last showed this hold, and of each life that it was written to since. */
        final Set<String> lives = new HashSet<>();

        Moment from;
        /** Whether a request has failed or a record has vanished since the last extension. */
        boolean isInterrupted;
        /** Whether the key has to be taken back. */
        boolean isMissing;

        boolean isLost;

        Tenure(long id, Contest contest, ParsedRecord key, Moment from) {
            this.id = id;
            this.claim = contest.claims.element();
            this.contest = contest;
            this.token = key.token();
            this.taken = key.content();
            this.from = from;
        }
    }

    Contest(String name, String key, boolean isShared) {
        this.name = name;
        this.key = key;
        this.isShared = isShared;
        this.isNumeric = !(Key.parse(key).normal() instanceof Key.Named);
    }
}
