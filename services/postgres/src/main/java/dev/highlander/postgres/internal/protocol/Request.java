package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.AnnouncementFormat;
import dev.highlander.lock.Lease;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that the runner has to execute. Each is a transaction of its own. */
public sealed interface Request {
    /** The locks of this request, in their order. */
    default List<LockId> locks() {
        return List.of();
    }

    /** Tries locks that this session does not hold. If any is granted, it sends a barrier with a new number. */
    record Try(List<LockId> locks) implements Request {}

    /** Sends {@code back} for each lock, and ends this node's sessions on the {@code former} backends if they have one. */
    record Back(List<LockId> locks, List<Integer> former) implements Request {}

    /** Reads the ledger's rows of locks that this session holds. */
    record Read(List<LockId> locks) implements Request {}

    /**
     * Gives a token to each of these locks that this session holds, and writes it durably. If commits wait for standbys,
     * the standbys have the token before the reply comes.
     *
     * @param after the greatest token of an earlier term of these locks; {@link Long#MAX_VALUE} if it is not known
     */
    record IssueTokens(List<LockId> locks, long after) implements Request {}

    /**
     * Sends {@code run} for each of these terms whose lock this session holds. The message names the process {@code by},
     * if there is one, and with {@code beats} it promises announced checks. The commit waits for no disk and no standby, because
     * all other notifications wait for it.
     */
    record AnnounceTerms(List<LockAndToken> terms, @Nullable Announcement by, boolean beats) implements Request {
        @Override
        public List<LockId> locks() {
            return locksOf(terms);
        }

        /** The words of the message after the token. A guard's node comes last, where a reader that does not expect it ignores it. */
        public String words(Lease lease) {
            StringBuilder words = new StringBuilder().append(lease.length().toMillis());
            if (by != null) {
                words.append(' ').append(AnnouncementFormat.wire(new Announcement(by.process(), by.at())));
            }
            if (beats) {
                words.append(' ').append(Message.Run.BEATS);
            }
            Announcement node = by == null ? null : by.guarded();
            return node == null
                    ? words.toString()
                    : words + " " + Message.Run.GUARDS + " " + AnnouncementFormat.wire(node);
        }
    }

    /** Asks all nodes that run children to send {@code run} again. */
    record Ask() implements Request {}

    /**
     * Checks that the server is a primary, and that this session holds the locks with the given digest. The same transaction
     * sends the message {@code says}.
     */
    record Beat(String digest, Says says) implements Request {}

    /** The message of a check. */
    enum Says {
        NOTHING(""),
        BEAT("beat"),
        QUIET("quiet");

        public final String payload;

        Says(String payload) {
            this.payload = payload;
        }
    }

    /**
     * Sends {@code clean} and {@code free} for each of these terms whose lock this session holds, and gives the lock back.
     * No other session can take the lock before both messages are sent.
     */
    record Clean(List<LockAndToken> terms) implements Request {
        @Override
        public List<LockId> locks() {
            return locksOf(terms);
        }
    }

    /** Writes in the ledger that its namespace is open in the server's history. */
    record Open() implements Request {}

    /** Gives back locks without {@code clean}, and sends {@code free} for each. */
    record Unlock(List<LockId> locks) implements Request {}

    /**
     * A term of a lock.
     *
     * @param lock the lock
     * @param token the term's token
     */
    record LockAndToken(LockId lock, long token) {}

    private static List<LockId> locksOf(List<LockAndToken> terms) {
        return terms.stream().map(LockAndToken::lock).toList();
    }
}
