package dev.highlander.lock;

import java.util.OptionalLong;

/** A key that this node holds. All methods may be called from any thread and return at once, without I/O. */
public interface Hold {
    /**
     * The {@linkplain #release(String) ending} of a hold under which nothing has started, and nothing will. The lock service may leave
     * that term out of {@linkplain #previousToken() previous tokens}.
     */
    String NOT_STARTED = "not started";

    Key key();

    /**
     * The fencing token of this term: greater than that of every earlier term of the key.
     *
     * @throws IllegalStateException before the hold is startable
     */
    long token();

    /**
     * The token of the key's term just before this one, once the hold is startable. Empty by default, and unless it is certain that no
     * other term started a child in between. A job takes the word of that term that a tick never began.
     */
    default OptionalLong previousToken() {
        return OptionalLong.empty();
    }

    /**
     * Whether the child of the term with {@code token} is known to have stopped, because its holder released the key or its process is
     * certainly dead. A lease that has run out proves nothing, because a run that has reserved its key outlasts it. False by default.
     */
    default boolean hasSeenEndOf(long token) {
        return false;
    }

    /**
     * The time at which the hold should be startable, in {@link dev.highlander.time.Time#nanos()}. Use it for a
     * countdown only: {@link Claimant#startable} permits the start.
     */
    long startNotBefore();

    /**
     * The time by which the child must be dead, in {@link dev.highlander.time.Time#nanos()}: one lease after the latest
     * confirmed check was sent. It rises with each confirmed check, and falls when the wall clock leaps. It is
     * {@link Long#MAX_VALUE} for a hold that can't be lost.
     */
    long deadBy();

    /**
     * Whether an outage of the lock service has interrupted the checks of this hold. The hold is still valid until {@link #deadBy()},
     * and the service tries to confirm it again before then.
     */
    default boolean isInterrupted() {
        return false;
    }

    /**
     * Gives the key back. Call this when the child is down or was never started, also after {@code lost}. Idempotent.
     */
    void release();

    /**
     * Like {@link #release()}, but also reports how the term ended, for a service that records its terms.
     *
     * @param ending how the term ended, in a few words for people, such as {@code stepped down}
     */
    default void release(String ending) {
        release();
    }
}
