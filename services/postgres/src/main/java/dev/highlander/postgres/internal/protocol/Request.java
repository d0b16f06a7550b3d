package dev.highlander.postgres.internal.protocol;

import dev.highlander.postgres.Announcement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that the runner has to execute. Each is a transaction of its own. */
public sealed interface Request {
    /** The locks that it is about, in their order. */
    default List<LockId> locks() {
        return List.of();
    }

    /** Try these locks, none of which this session holds. If any is granted, say {@code mark} with a new number. */
    record Try(List<LockId> locks) implements Request {}

    /** Read what the ledger says of these locks, which this session holds. */
    record Read(List<LockId> locks) implements Request {}

    /**
     * Give a token to each of these locks that this session holds, and write what has to last. If commits wait for standbys,
     * they have it before the reply comes.
     *
     * @param after the greatest token of an earlier term of these locks; {@link Long#MAX_VALUE} if it is not known
     */
    record Begin(List<LockId> locks, long after) implements Request {}

    /**
     * Say {@code run} for each of these terms whose lock this session holds; {@code by} whom, if that can be asked. It waits
     * for nobody, so that others who say something need not wait for it.
     */
    record Run(List<Term> terms, @Nullable Announcement by) implements Request {
        @Override
        public List<LockId> locks() {
            return locksOf(terms);
        }
    }

    /** Ask those who run something to say so again. */
    record Ask() implements Request {}

    /** Check that the server is a primary and that this session holds the locks of that digest. */
    record Beat(String digest) implements Request {}

    /**
     * Say {@code clean} and {@code free} for each of these terms whose lock this session holds, and give the lock back.
     * Nobody else can take it before both are said.
     */
    record Clean(List<Term> terms) implements Request {
        @Override
        public List<LockId> locks() {
            return locksOf(terms);
        }
    }

    /** Write in the ledger that its namespace is open in the server's history. */
    record Open() implements Request {}

    /** Give back these locks, whose terms have not begun, and say {@code free} for each. */
    record Unlock(List<LockId> locks) implements Request {}

    /**
     * A term of a lock.
     *
     * @param lock the lock
     * @param token the term's token
     */
    record Term(LockId lock, long token) {}

    private static List<LockId> locksOf(List<Term> terms) {
        return terms.stream().map(Term::lock).toList();
    }
}
